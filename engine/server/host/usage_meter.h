#pragma once
// Measures the processor time, memory and disk space that the Machines tab shows.
#include "engine/common/model/status/machine_snapshot.h"

#include <chrono>
#include <mutex>

namespace foreshard {

class UsageMeter {
public:
    enum class Scope : std::uint8_t {
        kProcess,
        kWithChildren  // the workers and the predictor of a machine
    };

    UsageMeter(std::string dataDirectory, Scope scope);

    // Any thread. Measures at most every two seconds; the processor time is that interval's mean.
    MachineUsage read();

private:
    std::string dataDirectory_;
    Scope scope_;
    std::mutex mutex_;  // guards the rest
    MachineUsage usage_;
    std::chrono::steady_clock::time_point measuredAt_;
    std::uint64_t cpuTicks_ = 0;
};

}  // namespace foreshard
