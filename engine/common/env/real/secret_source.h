#pragma once
// Reads credentials from a file or from the output of a command, up to 1 MiB. No error quotes the
// path, the command or the content, since each may contain a secret. Any thread but a strand.
#include "engine/common/base/bytes.h"
#include "engine/common/base/result.h"

#include <atomic>
#include <string>

namespace foreshard {

// Errors name the file by `label`. Follows symbolic links, which secret managers use for renewal.
Result<Bytes> readSecretFile(const std::string& path, const std::string& label);

// Runs `command` with /bin/sh and discards its standard error. The command and its children are
// killed after 30 seconds, or once `cancelled` is set. kUnavailable.
Result<Bytes> readSecretFromCommand(std::string command, const std::atomic<bool>& cancelled);

}  // namespace foreshard
