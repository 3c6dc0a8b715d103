#include "engine/dataflow/edge/rounds/output_errors.h"

#include "engine/common/base/mutant.h"

#include <algorithm>
#include <ranges>

namespace foreshard {

OutputErrors::OutputErrors(const RoundRules& rules, RoundProgress& progress) : progress_(progress)
{
    // The log does not say which output it was.
    for (std::size_t i = 0; progress.hasFailures && i < rules.stages.size(); ++i)
        if (rules.stages[i].isOutput) suspects_.insert(i);
}

void OutputErrors::suspect(std::size_t stage)
{
    suspects_.insert(stage);
    progress_.hasFailures = true;
}

bool OutputErrors::heard(std::size_t stage, ShardId shard, bool hasFailures)
{
    if (!hasFailures) return failing_.erase(shard) > 0;
    failing_[shard] = stage;
    suspect(stage);
    return false;
}

void OutputErrors::forget(ShardId shard) { failing_.erase(shard); }

void OutputErrors::closeRound(std::size_t stage)
{
    if (!isInError(stage) && suspects_.erase(stage) > 0) progress_.hasFailures = !suspects_.empty();
}

bool OutputErrors::isInError(std::size_t stage) const
{
    return !mutant(Mutant::kReleaseInError)
           && std::ranges::contains(failing_ | std::views::values, stage);
}

}  // namespace foreshard
