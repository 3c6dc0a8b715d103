#include "engine/dataflow/edge/event_counter.h"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <utility>

namespace foreshard {
namespace {

constexpr std::size_t kRunsPerBlockMax = 256;
constexpr std::uint64_t kUnsampledRows = 500'000;
// A week more than the history, because a shift by whole weeks may drop one.
constexpr Minute kCountedMinutes = kLoadHistoryMinutes + 7 * kMinutesPerDay;
// An hour at either end with less than this part of the mean holds only stray times.
constexpr double kStrayPart = 0.01;

Minute eventMinute(const RecordColumns& rows, std::size_t row)
{
    return rows.eventTimes[row] / 60'000;
}

// The end of the rows that share the minute of `first`; at least `step` rows later.
std::size_t endOfMinute(const RecordColumns& rows, std::size_t first, std::size_t step)
{
    const Minute minute = eventMinute(rows, first);
    std::size_t low = first;
    for (; low + step < rows.size() && eventMinute(rows, low + step) == minute; step *= 2)
        low += step;
    std::size_t high = std::min(low + step, rows.size());
    while (low > first && low + 1 < high) {
        const std::size_t middle = std::midpoint(low, high);
        (eventMinute(rows, middle) == minute ? low : high) = middle;
    }
    return high;
}

}  // namespace

void EventCounter::add(const RecordColumns& rows, std::uint64_t dataRecords)
{
    if (rows.eventTimes.empty() || dataRecords == 0) return;
    std::vector<std::pair<Minute, std::size_t>> runs;
    rows_ += rows.size();
    const std::size_t step = rows_ <= kUnsampledRows ? 1 : rows.size() / kRunsPerBlockMax + 1;
    for (std::size_t first = 0; first < rows.size();) {
        // Rows without a time count for the minute of the next row that has one.
        std::size_t timed = first;
        while (timed + 1 < rows.size() && rows.eventTimes[timed] <= 0)
            ++timed;
        const std::size_t end = endOfMinute(rows, timed, step);
        if (rows.eventTimes[timed] > 0) runs.emplace_back(eventMinute(rows, timed), end - first);
        first = end;
    }
    const float dataShare = static_cast<float>(dataRecords) / static_cast<float>(rows.size());
    for (const auto& [minute, count] : runs) {
        const bool full = std::ssize(hours_) > kCountedMinutes / kHour;
        if (full && minute / kHour < hours_.begin()->first) continue;
        if (full && !hours_.contains(minute / kHour)) hours_.erase(hours_.begin());
        hours_[minute / kHour][static_cast<std::size_t>(minute % kHour)] +=
            static_cast<float>(count) * dataShare;
    }
}

EventCounts EventCounter::take()
{
    const auto hours = std::exchange(hours_, {});
    const auto sum = [](const auto& hour) {
        return std::accumulate(hour.begin(), hour.end(), 0.0);
    };
    double mean = 0;
    for (const auto& [hour, minutes] : hours)
        mean += sum(minutes) / static_cast<double>(hours.size());
    Minute first = 0;
    Minute last = 0;
    for (const auto& [hour, minutes] : hours) {
        if (sum(minutes) < kStrayPart * mean) continue;
        for (Minute i = 0; i < kHour; ++i) {
            if (minutes[static_cast<std::size_t>(i)] <= 0) continue;
            last = hour * kHour + i;
            if (first == 0) first = last;
        }
    }
    EventCounts counts{std::max(first + 1, last - kCountedMinutes), {}};
    for (Minute minute = counts.first; minute < last; ++minute) {
        const auto hour = hours.find(minute / kHour);
        const float records =
            hour == hours.end() ? 0 : hour->second[static_cast<std::size_t>(minute % kHour)];
        counts.records.push_back(static_cast<std::uint32_t>(std::llround(std::min(records, 4e9F))));
    }
    return counts;
}

}  // namespace foreshard
