#include "engine/common/env/real/cgroup_memory.h"

#include <algorithm>
#include <fstream>
#include <sstream>

namespace foreshard {
namespace {

bool listsMemory(const std::string& names)
{
    return (',' + names + ',').find(",memory,") != std::string::npos;
}

// The number that follows the word `key`, or that begins the file. "max" is no limit.
std::uint64_t limitInFile(const std::string& path, const std::string& key = {})
{
    std::ifstream file(path);
    for (std::string word; word != key && file >> word;) {
    }
    std::uint64_t bytes = 0;
    return file >> bytes && bytes > 0 ? bytes : UINT64_MAX;
}

// Each line is "ID:CONTROLLERS:PATH". That of version 2 has no controllers.
std::string groupOfProcess(const std::string& root, bool isVersion2)
{
    std::ifstream file(root + "/proc/self/cgroup");
    std::string controllers;
    std::string path;
    while (file.ignore(32, ':') && std::getline(file, controllers, ':') && std::getline(file, path))
        if (isVersion2 ? controllers.empty() : listsMemory(controllers)) return path;
    return {};
}

// `group` is empty, or begins with a slash.
std::uint64_t lowestLimit(const std::string& mount, std::string group)
{
    // In version 1, this also covers the ancestors that a container cannot see.
    std::uint64_t lowest = limitInFile(mount + group + "/memory.stat", "hierarchical_memory_limit");
    for (;; group.resize(group.rfind('/'))) {
        for (const char* name : {"/memory.max", "/memory.high", "/memory.limit_in_bytes"})
            lowest = std::min(lowest, limitInFile(mount + group + name));
        if (group.empty()) return lowest;
    }
}

}  // namespace

// A line of mountinfo is "ID PARENT DEVICE ROOT MOUNT ... - TYPE SOURCE OPTIONS"; see proc(5).
std::uint64_t cgroupMemoryLimit(const std::string& root)
{
    std::uint64_t lowest = UINT64_MAX;
    std::ifstream mounts(root + "/proc/self/mountinfo");
    for (std::string line; std::getline(mounts, line);) {
        const bool isVersion2 = line.find(" - cgroup2 ") != std::string::npos;
        const bool isVersion1 = line.find(" - cgroup ") != std::string::npos;
        if (!isVersion2 && !(isVersion1 && listsMemory(line.substr(line.rfind(' ') + 1)))) continue;
        std::string skipped;
        std::string top;  // the group that is mounted
        std::string mount;
        std::istringstream(line) >> skipped >> skipped >> skipped >> top >> mount;
        if (top == "/") top.clear();
        const std::string group = groupOfProcess(root, isVersion2);
        const bool isBelow = group.starts_with(top + '/');
        lowest =
            std::min(lowest, lowestLimit(root + mount, isBelow ? group.substr(top.size()) : ""));
    }
    return lowest;
}

}  // namespace foreshard
