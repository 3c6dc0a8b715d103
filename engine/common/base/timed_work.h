#pragma once
// TimedWork tells the thread's timer what the thread is doing, as a profiler's marker does. It
// reads no clock and affects no result. Simulated threads have no timer.
#include "engine/common/base/work_kind.h"

#include <string_view>

namespace foreshard {

class WorkTimer {
public:
    virtual ~WorkTimer() = default;

    // Calls nest, and time counts for the innermost one. Stage 0: that of the enclosing call.
    virtual void enter(WorkKind kind, std::uint32_t stage, std::string_view name) = 0;
    virtual void leave() = 0;

    // May be null.
    static WorkTimer*& ofThisThread()
    {
        thread_local WorkTimer* timer = nullptr;
        return timer;
    }
};

class TimedWork {
public:
    explicit TimedWork(WorkKind kind, std::uint32_t stage = 0, std::string_view name = {})
    {
        if (timer_ != nullptr) timer_->enter(kind, stage, name);
    }
    ~TimedWork()
    {
        if (timer_ != nullptr) timer_->leave();
    }
    TimedWork(const TimedWork&) = delete;
    TimedWork& operator=(const TimedWork&) = delete;

private:
    WorkTimer* timer_ = WorkTimer::ofThisThread();
};

}  // namespace foreshard
