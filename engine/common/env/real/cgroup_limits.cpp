#include "engine/common/env/real/cgroup_limits.h"

#include <algorithm>
#include <cmath>
#include <fstream>
#include <sstream>
#include <vector>

namespace foreshard {
namespace {

bool listsName(const std::string& names, const std::string& name)
{
    return (',' + names + ',').find(',' + name + ',') != std::string::npos;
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
std::string groupOfProcess(const std::string& root, const std::string& controller)
{
    std::ifstream file(root + "/proc/self/cgroup");
    std::string controllers;
    std::string path;
    while (file.ignore(32, ':') && std::getline(file, controllers, ':') && std::getline(file, path))
        if (listsName(controllers, controller)) return path;
    return {};
}

// The folders of the process's groups for this controller, and of their ancestors.
// A line of mountinfo is "ID PARENT DEVICE ROOT MOUNT ... - TYPE SOURCE OPTIONS"; see proc(5).
std::vector<std::string> groupFolders(const std::string& root, const std::string& controller)
{
    std::vector<std::string> folders;
    std::ifstream mounts(root + "/proc/self/mountinfo");
    for (std::string line; std::getline(mounts, line);) {
        const bool isVersion2 = line.find(" - cgroup2 ") != std::string::npos;
        const bool isVersion1 = line.find(" - cgroup ") != std::string::npos;
        if (!isVersion2 && !(isVersion1 && listsName(line.substr(line.rfind(' ') + 1), controller)))
            continue;
        std::string skipped;
        std::string top;  // the group that is mounted
        std::string mount;
        std::istringstream(line) >> skipped >> skipped >> skipped >> top >> mount;
        if (top == "/") top.clear();
        mount.insert(0, root);
        std::string group = groupOfProcess(root, isVersion2 ? "" : controller);
        const bool isBelow = group.starts_with(top + '/');
        group.erase(0, isBelow ? top.size() : group.size());
        for (; !group.empty(); group.resize(group.rfind('/')))
            folders.push_back(mount + group);
        folders.push_back(mount);
    }
    return folders;
}

}  // namespace

std::uint64_t cgroupMemoryLimit(const std::string& root)
{
    std::uint64_t lowest = UINT64_MAX;
    for (const std::string& folder : groupFolders(root, "memory")) {
        // In version 1, this also covers the ancestors that a container cannot see.
        lowest =
            std::min(lowest, limitInFile(folder + "/memory.stat", "hierarchical_memory_limit"));
        for (const char* name : {"/memory.max", "/memory.high", "/memory.limit_in_bytes"})
            lowest = std::min(lowest, limitInFile(folder + name));
    }
    return lowest;
}

// Without a limit, the quota is "max" or -1.
double cgroupCpuLimit(const std::string& root)
{
    double lowest = HUGE_VAL;
    for (const std::string& folder : groupFolders(root, "cpu")) {
        double quota = 0;
        double period = 0;
        std::ifstream(folder + "/cpu.max") >> quota >> period;
        std::ifstream(folder + "/cpu.cfs_quota_us") >> quota;
        std::ifstream(folder + "/cpu.cfs_period_us") >> period;
        if (quota > 0 && period > 0) lowest = std::min(lowest, quota / period);
    }
    return lowest;
}

}  // namespace foreshard
