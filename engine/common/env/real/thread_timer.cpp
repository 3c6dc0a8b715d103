#include "engine/common/env/real/thread_timer.h"

#include "engine/common/base/check.h"
#include "engine/common/env/real/unique_fd.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <fcntl.h>
#include <pthread.h>
#include <unistd.h>

namespace foreshard {
namespace {

// The second number in the file is the time on a run queue, which includes throttling by a quota.
Nanos processorWaitIn(const std::string& path)
{
    const UniqueFd file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
    std::array<char, 64> text{};
    // NOLINTNEXTLINE(clang-analyzer-unix.BlockInCriticalSection): a file in /proc does not block
    if (!file.valid() || ::read(file.get(), text.data(), text.size()) <= 0) return Nanos{0};
    const char* const space = std::find(text.data(), &text.back(), ' ');
    std::int64_t nanos = 0;
    std::from_chars(space + 1, text.data() + text.size(), nanos);
    return Nanos{nanos};
}

}  // namespace

ThreadTimer::ThreadTimer(WorkKind usual)
    : usual_(usual), statistics_("/proc/self/task/" + std::to_string(::gettid()) + "/schedstat")
{
    FS_CHECK(::pthread_getcpuclockid(::pthread_self(), &processorClock_) == 0);
    ofThisThread() = this;
}

ThreadTimer::~ThreadTimer() { ofThisThread() = nullptr; }

void ThreadTimer::charge()
{
    const Clock::time_point now = Clock::now();
    if (!open_.empty()) entries_[open_.back()].time += now - chargedAt_;
    chargedAt_ = now;
}

void ThreadTimer::enter(WorkKind kind, std::uint32_t stage, std::string_view name)
{
    const std::lock_guard lock(mutex_);
    charge();
    if (stage == 0 && !open_.empty()) stage = entries_[open_.back()].work.stage;
    const auto known = std::ranges::find_if(entries_, [&](const Entry& one) {
        return one.work.kind == kind && one.work.stage == stage && one.work.name == name;
    });
    open_.push_back(static_cast<std::size_t>(known - entries_.begin()));
    if (known == entries_.end()) entries_.push_back({{kind, stage, std::string(name)}});
}

void ThreadTimer::leave()
{
    const std::lock_guard lock(mutex_);
    charge();
    open_.pop_back();
}

void ThreadTimer::collect(WorkTimes& times)
{
    timespec clock{};
    if (::clock_gettime(processorClock_, &clock) != 0) return;
    const Nanos usedNow = std::chrono::seconds{clock.tv_sec} + Nanos{clock.tv_nsec};
    const double used = toSeconds(usedNow - std::exchange(used_, usedNow));
    const Nanos waitedNow = used > 0 ? std::max(waited_, processorWaitIn(statistics_)) : waited_;
    const double waited = toSeconds(waitedNow - std::exchange(waited_, waitedNow));
    const auto add = [&times](const WorkName& work, double seconds) {
        if (seconds > 0) times[work] += Nanos{static_cast<std::int64_t>(seconds * 1e9)};
    };
    const std::lock_guard lock(mutex_);
    charge();
    double marked = 0;
    for (const Entry& entry : entries_)
        marked += toSeconds(entry.time);
    // The waits for a processor are assumed to be spread evenly over the thread's work.
    const double kept = marked > 0 ? 1 - waited / std::max(marked, used + waited) : 0;
    for (Entry& entry : entries_)
        add(entry.work, kept * toSeconds(std::exchange(entry.time, Nanos{0})));
    add({usual_}, used - kept * marked);
    add({WorkKind::kProcessor}, waited);
}

}  // namespace foreshard
