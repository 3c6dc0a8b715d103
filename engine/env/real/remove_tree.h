#pragma once
#include "engine/base/result.h"

#include <filesystem>
#include <string>

namespace foreshard {

// Removes a file, or a folder with everything in it. A path that does not exist is no error.
inline Status removeTree(const std::string& path)
{
    std::error_code error;
    std::filesystem::remove_all(path, error);
    if (!error) return {};
    return Error{Errc::kIo, "remove " + path + ": " + error.message()
                                + ": fix the cause, and run the command again"};
}

}  // namespace foreshard
