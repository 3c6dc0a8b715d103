#pragma once
// ThreadTimer divides the time of the thread that creates it. A TimedWork counts by the wall clock,
// so that it includes waiting for a disk or a server. Waiting for a processor is counted apart.
#include "engine/common/base/time.h"
#include "engine/common/base/timed_work.h"

#include <chrono>
#include <ctime>
#include <map>
#include <mutex>
#include <string>
#include <vector>

namespace foreshard {

struct WorkName {
    WorkKind kind = WorkKind::kUnknown;
    std::uint32_t stage = 0;
    std::string name = {};
    friend auto operator<=>(const WorkName&, const WorkName&) = default;
};
using WorkTimes = std::map<WorkName, Nanos>;

class ThreadTimer final : public WorkTimer {
public:
    // `usual`: what the thread does outside any TimedWork.
    explicit ThreadTimer(WorkKind usual);
    ~ThreadTimer() override;
    ThreadTimer(const ThreadTimer&) = delete;
    ThreadTimer& operator=(const ThreadTimer&) = delete;

    void enter(WorkKind kind, std::uint32_t stage, std::string_view name) override;
    void leave() override;
    // Adds the time since the last call. From any one thread, while the timed thread exists.
    void collect(WorkTimes& times);

private:
    using Clock = std::chrono::steady_clock;
    struct Entry {
        WorkName work;
        Nanos time{0};
    };

    void charge();

    WorkKind usual_;
    clockid_t processorClock_{};
    std::string statistics_;  // the path of the scheduler's
    Nanos used_{0};           // at the last collect()
    Nanos waited_{0};
    std::mutex mutex_;  // guards the rest
    std::vector<Entry> entries_;
    std::vector<std::size_t> open_;  // places in entries_, the innermost last
    Clock::time_point chargedAt_;
};

}  // namespace foreshard
