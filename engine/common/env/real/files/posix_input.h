#pragma once
// Inputs of env/real: files read at a position, and pipes (standard input, FIFOs, devices) that are
// asked first and so never block. Internal to PosixDisk.
#include "engine/common/env/env.h"
#include "engine/common/env/real/unique_fd.h"

#include <memory>
#include <string>

namespace foreshard {

// "-" is standard input, which stays open when the Input goes.
Result<std::unique_ptr<Input>> openPosixInput(const std::string& path);

// Of a regular file that is open already.
std::unique_ptr<Input> fileInput(const std::string& path, UniqueFd fd);

}  // namespace foreshard
