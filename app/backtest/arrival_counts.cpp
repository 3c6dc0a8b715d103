#include "app/backtest/arrival_counts.h"

#include "engine/common/base/check.h"
#include "engine/forecast/capacity/capacity_rule.h"

#include <array>

namespace foreshard {
namespace {

constexpr Minute kBacktestMinutesMax = 90 * kMinutesPerDay;
constexpr Minute kBacktestMinutesMin = 3 * kMinutesPerDay;
// Three whole days of input are enough, although their ends are omitted.
constexpr Minute kTrimmedMinutes = 6 * Minute{60};
constexpr double kStrayRecordShare = 0.001;
constexpr double kRecordsPerStepMin = 100;

using CountIterator = ArrivalCounts::const_iterator;

double recordsWithin(CountIterator first, CountIterator end)
{
    double records = 0;
    for (; first != end; ++first)
        records += static_cast<double>(first->second);
    return records;
}

// The first minute at which more than `records` have been passed.
template <class Iterator>
Minute minuteAfter(Iterator at, double records)
{
    for (; static_cast<double>(at->second) <= records; ++at)
        records -= static_cast<double>(at->second);
    return at->first;
}

int stepFor(double recordsPerMinute)
{
    for (const int step : std::array{1, 5, 15, 30})
        if (recordsPerMinute * step >= kRecordsPerStepMin) return step;
    return 60;
}

}  // namespace

Result<LoadTrace> rateTraceOf(const ArrivalCounts& counts, int stepMinutes)
{
    FS_CHECK(!counts.empty());
    const double stray = kStrayRecordShare * recordsWithin(counts.begin(), counts.end());
    const Minute end = minuteAfter(counts.rbegin(), stray);
    const Minute first =
        std::min(std::max(minuteAfter(counts.begin(), stray) + 1, end - kBacktestMinutesMax), end);
    if (end - first < kBacktestMinutesMin - kTrimmedMinutes)
        return Error{Errc::kInvalid,
                     "cannot backtest: the event times cover only "
                         + (end - first < 120 ? std::to_string(end - first) + " minutes"
                                              : std::to_string((end - first) / 60) + " hours")
                         + ": give at least 3 days of input, or better several weeks"};
    if (stepMinutes == 0)
        stepMinutes = stepFor(recordsWithin(counts.lower_bound(first), counts.lower_bound(end))
                              / static_cast<double>(end - first));
    LoadTrace trace{(first + stepMinutes - 1) / stepMinutes * stepMinutes, true, stepMinutes, {}};
    for (Minute minute = trace.first; minute + stepMinutes <= end; minute += stepMinutes)
        trace.values.push_back(
            recordsWithin(counts.lower_bound(minute), counts.lower_bound(minute + stepMinutes))
            / (60.0 * stepMinutes));
    return trace;
}

std::uint64_t recordsOutside(const ArrivalCounts& counts, const LoadTrace& trace)
{
    const Minute end = trace.first + std::ssize(trace.values) * trace.stepMinutes;
    return static_cast<std::uint64_t>(recordsWithin(counts.begin(), counts.lower_bound(trace.first))
                                      + recordsWithin(counts.lower_bound(end), counts.end()));
}

}  // namespace foreshard
