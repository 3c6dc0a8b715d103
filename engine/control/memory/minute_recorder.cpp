#include "engine/control/memory/minute_recorder.h"

#include "engine/control/memory/capacity_clock.h"

#include <algorithm>
#include <utility>

namespace foreshard {

MinuteRecorder::MinuteRecorder(LoadHistory& history, std::int64_t nowMs, std::int64_t silenceMs)
    : history_(history), atMs_(nowMs), silenceMs_(silenceMs)
{
    history_.advance(minuteOfTime(nowMs));
}

void MinuteRecorder::add(std::int64_t nowMs, const MinuteLoad& sample,
                         const std::vector<BusyRange>& busy)
{
    advance(nowMs);
    if (sample.load == MinuteLoad::kMissing) return moveTo(nowMs);
    while (atMs_ < nowMs) {
        const std::int64_t until = std::min(nowMs, startOfMinute(minuteOfTime(atMs_) + 1));
        const auto ms = static_cast<double>(until - atMs_);
        sums_.ms += ms;
        sums_.load += ms * sample.load;
        sums_.backlog += ms * sample.backlog;
        sums_.cpu += ms * sample.cpu;
        sums_.nanosPerRecord += ms * sample.nanosPerRecord;
        sums_.bytesPerRecord += ms * sample.bytesPerRecord;
        sums_.recordsPerSecond += ms * sample.recordsPerSecond;
        sums_.profile.add(busy, ms * sample.load);
        moveTo(until);
    }
}

void MinuteRecorder::advance(std::int64_t nowMs)
{
    if (nowMs < atMs_ || nowMs - atMs_ > silenceMs_) moveTo(nowMs);
}

void MinuteRecorder::moveTo(std::int64_t ms)
{
    constexpr double kCoveredMsMin = 15'000;
    const Minute minute = minuteOfTime(std::exchange(atMs_, ms));
    if (minute == minuteOfTime(ms)) return;
    const Sums sums = std::exchange(sums_, {});
    if (sums.ms >= kCoveredMsMin) {
        const auto mean = [&sums](double sum) { return clampPpm(sum / sums.ms); };
        const MinuteLoad means{mean(sums.load),
                               mean(sums.backlog),
                               mean(sums.cpu),
                               static_cast<std::uint32_t>(mean(sums.nanosPerRecord)),
                               static_cast<std::uint32_t>(mean(sums.bytesPerRecord)),
                               static_cast<float>(sums.recordsPerSecond / sums.ms)};
        history_.record(
            minute, {MinuteOrigin::kMeasured, means, sums.profile.busiest(StoredMinute::kBusyMax)});
    }
    history_.advance(minuteOfTime(ms));
}

}  // namespace foreshard
