#include "engine/control/memory/load_history.h"

#include "engine/common/model/job/event_time.h"

#include <algorithm>
#include <charconv>
#include <string_view>
#include <utility>

namespace foreshard {
namespace {

constexpr std::string_view kHourPrefix = "load/";
constexpr Minute kHourMinutes = std::tuple_size_v<StoredHour>;
constexpr Minute kWeekMinutes = 7 * kMinutesPerDay;

Minute startOfHour(Minute minute) { return floorTo(minute, kHourMinutes); }

std::size_t indexInHour(Minute minute)
{
    return static_cast<std::size_t>(minute - startOfHour(minute));
}

std::string keyOfHour(Minute hour)
{
    return std::string(kHourPrefix) + std::to_string(hour / kHourMinutes);
}

}  // namespace

LoadHistory::LoadHistory(BlobStore& blobs) : blobs_(blobs)
{
    for (const std::string& key : blobs.keys(std::string(kHourPrefix))) {
        std::int32_t number = 0;
        std::from_chars(key.data() + kHourPrefix.size(), key.data() + key.size(), number);
        hours_.insert(number * kHourMinutes);
    }
}

StoredHour LoadHistory::read(Minute hour) const
{
    return decodeHour(blobs_.get(keyOfHour(hour))).value_or(StoredHour{});
}

void LoadHistory::write(Minute hour, const StoredHour& minutes)
{
    if (!hours_.contains(hour) && hours_.size() >= kHoursMax) {
        // If no hour has expired, the newest one was recorded while the clock was ahead.
        const Minute now = std::max(hour, startOfHour(series_.end()));
        const bool expired = *hours_.begin() < now - kLoadHistoryMinutes;
        const Minute evicted = expired ? *hours_.begin() : *hours_.rbegin();
        blobs_.put(keyOfHour(evicted), {});
        hours_.erase(evicted);
    }
    hours_.insert(hour);
    blobs_.put(keyOfHour(hour), encodeHour(minutes));
}

void LoadHistory::record(Minute minute, StoredMinute measured)
{
    StoredHour hour = read(startOfHour(minute));
    StoredMinute& stored = hour[indexInHour(minute)];
    if (stored.origin == MinuteOrigin::kMeasured) return;
    stored = std::move(measured);
    write(startOfHour(minute), hour);
}

void LoadHistory::advance(Minute end)
{
    if (end < series_.end() || end - series_.end() > kLoadHistoryMinutes) return rebuild(end);
    if (end > series_.end()) extend(end);
}

void LoadHistory::rebuild(Minute end)
{
    ++revision_;
    const auto oldest = hours_.lower_bound(startOfHour(end - kLoadHistoryMinutes));
    series_ = {oldest == hours_.end() ? end : std::min(*oldest, end), {}};
    extend(end);
}

void LoadHistory::extend(Minute end)
{
    std::vector<MinuteLoad>& minutes = series_.minutes;
    while (series_.end() < end) {
        const StoredHour hour = read(startOfHour(series_.end()));
        for (std::size_t i = indexInHour(series_.end()); i < hour.size(); ++i)
            if (series_.end() < end) minutes.push_back(hour[i].means);
    }
    const Minute expired = std::max<Minute>(0, std::ssize(minutes) - kLoadHistoryMinutes);
    const auto first = std::find_if(minutes.begin() + expired, minutes.end(),
                                    [](const MinuteLoad& one) { return one.load >= 0; });
    series_.first += first - minutes.begin();
    minutes.erase(minutes.begin(), first);
}

Minute LoadHistory::seed(const LoadSeries& loads, MinuteOrigin origin, bool dryRun)
{
    const Minute now = series_.end();
    if (loads.first >= now) return 0;
    const Minute end = std::min(loads.end(), now);
    Minute taken = 0;
    for (Minute minute = std::max(loads.first, now - kLoadHistoryMinutes); minute < end;) {
        const Minute start = startOfHour(minute);
        const Minute takenBefore = taken;
        StoredHour hour = read(start);
        for (; minute < std::min(end, start + kHourMinutes); ++minute) {
            const MinuteLoad& one = loads.minutes[static_cast<std::size_t>(minute - loads.first)];
            StoredMinute& stored = hour[indexInHour(minute)];
            if (one.load < 0 || stored.origin > origin) continue;
            stored = {origin, {.load = one.load, .recordsPerSecond = one.recordsPerSecond}};
            ++taken;
        }
        if (taken > takenBefore && !dryRun) write(start, hour);
    }
    if (taken > 0 && !dryRun) rebuild(now);
    return taken;
}

std::optional<Minute> LoadHistory::storedEnd() const
{
    if (hours_.empty()) return std::nullopt;
    const Minute start = *hours_.rbegin();
    const StoredHour hour = read(start);
    Minute end = start + kHourMinutes;
    while (end > start && hour[indexInHour(end - 1)].origin == MinuteOrigin::kNone)
        --end;
    return end;
}

SlotProfile LoadHistory::usualProfile(Minute minute) const
{
    constexpr Minute kPeriods = 7;
    constexpr double kSameWeekdayWeight = 6;  // as much as the other days together
    SlotProfile profile;
    for (const Minute period : {kMinutesPerDay, kHourMinutes}) {
        for (Minute ago = period; ago <= kPeriods * period; ago += period) {
            if (!hours_.contains(startOfHour(minute - ago))) continue;
            const StoredMinute then = read(startOfHour(minute - ago))[indexInHour(minute)];
            const double weight = ago == kWeekMinutes ? kSameWeekdayWeight : 1;
            if (then.origin == MinuteOrigin::kMeasured)
                profile.add(then.busy, weight * then.means.load);
        }
        if (!profile.empty()) break;
    }
    return profile;
}

Minute seasonalShift(Minute first, Minute end, Minute now)
{
    if (first < now && end > now - kWeekMinutes) return 0;
    const Minute shift = floorTo(now - end, kWeekMinutes);
    // A long recording gives up its last days so that the history has no gap before now.
    const bool closesGap = end + shift < now && end - first >= 2 * kWeekMinutes;
    return closesGap ? shift + kWeekMinutes : shift;
}

}  // namespace foreshard
