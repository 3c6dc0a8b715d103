#pragma once
// A file on its way to its name: it appears there whole or not at all.
#include "engine/common/base/bytes.h"
#include "engine/common/base/result.h"

#include <cstdio>
#include <string>

namespace foreshard {

class WholeFile {
public:
    // `what` is written. `choice`: what people change when that fails; empty: the flag --`what`.
    WholeFile(std::string what, std::string path, const std::string& choice = {});
    ~WholeFile();
    WholeFile(const WholeFile&) = delete;
    WholeFile& operator=(const WholeFile&) = delete;

    // Of nothing: whether the file can be written at all.
    Status write(BytesView bytes);
    // Durable and under its name.
    Status finish();

private:
    Error failed() const;

    std::string what_;
    std::string choice_;
    std::string path_;
    std::string unfinished_;
    std::FILE* file_ = nullptr;
};

}  // namespace foreshard
