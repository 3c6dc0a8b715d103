#include "engine/common/env/real/time_account.h"

#include "engine/common/env/real/thread_timer.h"

#include <algorithm>
#include <atomic>
#include <deque>

namespace foreshard {
namespace {

constexpr Nanos kMeasuredEvery = 900ms;
constexpr Nanos kTimeWindow = 5s;
constexpr Ppm kLeastShown = kOneNode / 10'000;

// Background threads are not listed: no record waits for them.
WorkKind workOfThread(std::string_view name)
{
    using enum WorkKind;
    constexpr std::pair<std::string_view, WorkKind> kPrefixes[] = {
        {"fs-feed", kSource},      {"fs-postgres", kSource},    {"fs-stdin", kSource},
        {"fs-worker-", kParsing},  {"fs-node", kOperators},     {"fs-edge", kShuffle},
        {"fs-links", kShuffle},    {"fs-network", kShuffle},    {"fs-disk-", kLogging},
        {"fs-log-send", kLogging}, {"fs-repository", kLogging}, {"fs-sink", kSinks},
        {"fs-store", kSinks},      {"fs-control", kControl}};
    for (const auto& [prefix, kind] : kPrefixes)
        if (name.starts_with(prefix)) return kind;
    return kUnknown;
}

}  // namespace

class TimeAccount : public std::enable_shared_from_this<TimeAccount> {
public:
    explicit TimeAccount(std::string machine) : machine_(std::move(machine)) {}

    static TimeAccount*& ofThisThread()
    {
        thread_local TimeAccount* account = nullptr;
        return account;
    }

    void runThread(WorkKind kind, const std::function<void()>& body)
    {
        ofThisThread() = this;
        if (kind == WorkKind::kUnknown) return body();
        ThreadTimer timer(kind);
        std::unique_lock lock(mutex_);
        timers_.push_back(&timer);
        lock.unlock();
        body();
        lock.lock();
        std::erase(timers_, &timer);
    }

    std::vector<TimeShare> read()
    {
        const std::lock_guard lock(mutex_);
        const Clock::time_point now = Clock::now();
        if (now - measuredAt_ < kMeasuredEvery) return shares_;
        Period& period = periods_.emplace_back(Period{std::exchange(measuredAt_, now), {}});
        for (ThreadTimer* timer : timers_)
            timer->collect(period.times);
        while (periods_.size() > 1 && now - periods_[1].began >= kTimeWindow)
            periods_.pop_front();
        WorkTimes sums;
        for (const Period& one : periods_)
            for (const auto& [work, time] : one.times)
                sums[work] += time;
        shares_.clear();
        for (const auto& [work, time] : sums) {
            const Ppm load =
                clampPpm(toSeconds(time) / toSeconds(now - periods_.front().began) * kOneNode);
            if (load >= kLeastShown)
                shares_.push_back({work.kind, work.stage, work.name, machine_, load});
        }
        return shares_;
    }

    void noteControl() { hasControl_ = true; }
    bool hasControl() const { return hasControl_; }

private:
    using Clock = std::chrono::steady_clock;
    struct Period {
        Clock::time_point began;
        WorkTimes times;
    };

    std::string machine_;
    std::atomic<bool> hasControl_{false};
    std::mutex mutex_;  // guards the rest
    std::vector<ThreadTimer*> timers_;
    Clock::time_point measuredAt_ = Clock::now();
    std::deque<Period> periods_;
    std::vector<TimeShare> shares_;
};

TimeAccountScope::TimeAccountScope(std::string machine)
{
    if (TimeAccount::ofThisThread() != nullptr) return;
    created_ = std::make_shared<TimeAccount>(std::move(machine));
    TimeAccount::ofThisThread() = created_.get();
}

TimeAccountScope::~TimeAccountScope()
{
    if (created_) TimeAccount::ofThisThread() = nullptr;
}

std::function<void()> withTimeAccount(const std::string& threadName, std::function<void()> body)
{
    if (TimeAccount::ofThisThread() == nullptr) return body;
    return
        [account = TimeAccount::ofThisThread()->shared_from_this(), kind = workOfThread(threadName),
         body = std::move(body)] { account->runThread(kind, body); };
}

ReadTime timeOfEngine()
{
    if (TimeAccount::ofThisThread() == nullptr) return {};
    TimeAccount::ofThisThread()->noteControl();
    return [account = TimeAccount::ofThisThread()->shared_from_this()] { return account->read(); };
}

ReadTime timeOfGuest()
{
    if (TimeAccount::ofThisThread() == nullptr) return {};
    return [account = TimeAccount::ofThisThread()->shared_from_this()] {
        return account->hasControl() ? std::vector<TimeShare>() : account->read();
    };
}

}  // namespace foreshard
