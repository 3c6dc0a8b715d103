#include "engine/query/sql/planning/timeline.h"

#include "engine/common/model/job/event_time.h"

namespace foreshard::sql::planner {

TimeTrait shifted(TimeTrait time, std::int64_t byMs)
{
    time.delayMs -= byMs;
    time.aheadMs += byMs;
    time.offsetMs += byMs;
    return time;
}

TimeTrait Timeline::start(Clock clock, std::int64_t delayMs)
{
    return {.clock = clock,
            .delayMs = delayMs,
            .family = ++families_,
            .isEventTime = clock == Clock::kEvent};
}

void Timeline::require(const TimeTrait& time)
{
    clocks_.reachMs = std::max<std::int64_t>(clocks_.reachMs, 1);
    clocks_.eventTime = clocks_.eventTime || time.isEventTime;
}

Times Timeline::windowsOf(TimeTrait time, const WindowNode& window)
{
    // window_time, the last millisecond of a window, is never before a row of that window.
    time.family = ++families_;
    // A day on which the clock is set back is longer.
    time.aheadMs += window.spec.sizeMs - 1 + (window.spec.zone.empty() ? 0 : kDayMs);
    time.isWindowBound = true;
    Times bounds{{window.bounds[1], shifted(time, 1)}, {window.bounds[2], time}};
    if (window.spec.hasFixedSize())
        bounds[window.bounds[0]] = shifted(time, 1 - window.spec.sizeMs);
    return bounds;
}

Times Timeline::merge(const std::vector<Node*>& inputs)
{
    FS_CHECK(!inputs.empty());
    Times merged;
    std::map<std::vector<std::int64_t>, std::size_t> families;
    for (const auto& [id, first] : inputs[0]->traits.times) {
        TimeTrait time = first;
        std::vector<std::int64_t> descent;
        for (const Node* const input : inputs) {
            const auto found = input->traits.times.find(id);
            if (found == input->traits.times.end() || found->second.clock != time.clock) break;
            const TimeTrait& other = found->second;
            time.delayMs = std::max(time.delayMs, other.delayMs);
            time.lagMs = std::max(time.lagMs, other.lagMs);
            time.aheadMs = std::max(time.aheadMs, other.aheadMs);
            time.isWindowBound = time.isWindowBound && other.isWindowBound;
            time.isEventTime = time.isEventTime || other.isEventTime;
            descent.push_back(static_cast<std::int64_t>(other.family));
            descent.push_back(other.offsetMs - time.offsetMs);
        }
        if (descent.size() < 2 * inputs.size()) continue;
        time.family = families.try_emplace(descent, ++families_).first->second;
        merged[id] = time;
    }
    return merged;
}

Times Timeline::hold(const Times& input, ColumnId time, std::int64_t heldMs, std::int64_t lagMs)
{
    const TimeTrait& before = input.at(time);
    require(before);
    clocks_.reachMs = std::max(clocks_.reachMs, lagMs + before.aheadMs + heldMs + 1);
    TimeTrait after = before;
    after.clock = Clock::kEvent;
    after.delayMs = heldMs;
    after.lagMs = lagMs;
    after.family = ++families_;
    Times emitted;
    for (const auto& [id, other] : input)
        if (other.family == before.family)
            emitted[id] = shifted(after, other.offsetMs - before.offsetMs);
    return emitted;
}

}  // namespace foreshard::sql::planner
