#pragma once
// A detached process of a local cluster. The process holds a lock on the file that contains its id,
// so an id that another process has reused is never taken for the service.
#include "engine/common/base/result.h"
#include "engine/common/base/time.h"

#include <functional>
#include <optional>
#include <string>
#include <sys/types.h>
#include <vector>

namespace foreshard {

struct LocalControls {
    Nanos timeout{0};
    std::function<void(const std::string&)> warn;
    std::function<bool()> stopAsked;  // does not wait
    std::string pgListen = {};        // of the first machine; empty: as stored
    bool keepsFailing = false;        // a failing partition does not fail the start
    std::string httpListen = {};      // of the first machine, or "off"; empty: as stored
    // Whether a partition's problem would remain however long the start waited. May be empty.
    std::function<bool(const std::string&)> isPermanent = {};
};

struct LocalService {
    std::string name;  // "machine m1"
    std::string lockFile;
    std::string logFile;

    // kBusy: the lock's holder is not visible from here.
    Result<std::optional<pid_t>> runningProcess() const;
};

// Sends SIGTERM to all running services at once, and SIGKILL to those that outlast the timeout.
// Returns how many were running.
Result<std::size_t> stopServices(const std::vector<LocalService>& services,
                                 const LocalControls& controls);

}  // namespace foreshard
