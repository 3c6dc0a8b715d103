#pragma once
// The limits that a container or a systemd unit sets for this process. Any thread.
#include <cstdint>
#include <string>

namespace foreshard {

// The lowest limit of the process's control group and its ancestors, in cgroup v1 or v2. Without a
// limit, the result exceeds any machine's memory. `root` precedes every path that is read.
std::uint64_t cgroupMemoryLimit(const std::string& root = {});
// The same for the CPU quota, in processors.
double cgroupCpuLimit(const std::string& root = {});

}  // namespace foreshard
