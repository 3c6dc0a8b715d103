#pragma once
// Checks an etcd address before a new cluster stores it. Blocks the calling thread.
#include "engine/common/base/result.h"

#include <cstdint>
#include <string>

namespace foreshard {

// Tests whether one of the servers lets this machine read and write the keys of `cluster`. Writes
// nothing. kUnavailable: no server does. kInvalid: the address must not be stored, because it is
// malformed or may contain a password in place of a file name.
Status probeEtcd(const std::string& address, std::uint64_t cluster);

}  // namespace foreshard
