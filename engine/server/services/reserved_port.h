#pragma once
// A free TCP port on loopback. The port stays bound while this object lives, so the kernel assigns
// it to no other process, but a server that sets SO_REUSEADDR can listen on it.
#include "engine/common/base/result.h"
#include "engine/common/env/real/unique_fd.h"

#include <string>

namespace foreshard {

struct ReservedPort {
    // `wanted` is 0 for any port.
    static Result<ReservedPort> reserve(std::uint16_t wanted = 0);

    UniqueFd holder;
    std::string address;  // "127.0.0.1:PORT"
};

}  // namespace foreshard
