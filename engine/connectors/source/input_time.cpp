#include "engine/connectors/source/input_time.h"

#include "engine/common/base/mutant.h"

#include <algorithm>

namespace foreshard {

bool TimeRules::areCombined(std::size_t one, std::size_t other) const
{
    return std::ranges::any_of(groups,
                               [=](const SourceSet& group) { return group[one] && group[other]; });
}

std::int64_t TimeRules::idleOf(std::size_t source) const
{
    if (source < idleMs.size() && idleMs[source] > 0) return idleMs[source];
    std::int64_t ms = 0;
    for (std::size_t other = 0; other < idleMs.size(); ++other)
        if (areCombined(source, other)) ms = std::max(ms, idleMs[other]);
    return ms;
}

std::int64_t TimeRules::holdMs(std::size_t source) const
{
    if (mutant(Mutant::kIgnoreQuietInput)) return 0;
    const std::int64_t ms = idleOf(source);
    return ms > 0 ? ms : kDefaultHoldMs;
}

}  // namespace foreshard
