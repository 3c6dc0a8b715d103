#pragma once
// OutputErrors tracks which outputs are in error, so that rounds end without releasing their
// changes; see docs/internals/failures.md. Stages are indexes into Plan::stages. Pure.
#include "engine/dataflow/edge/rounds/round_rules.h"
#include "engine/dataflow/edge/stages/stage_progress.h"

#include <set>

namespace foreshard {

class OutputErrors {
public:
    // `progress` outlives this object.
    OutputErrors(const RoundRules& rules, RoundProgress& progress);

    // The output must hold its changes until it has closed a round without an error.
    void suspect(std::size_t stage);
    // Returns whether the shard's last failure has just ended.
    bool heard(std::size_t stage, ShardId shard, bool hasFailures);
    // The shard is gone, or has other slots and reports its failures again.
    void forget(ShardId shard);
    void closeRound(std::size_t stage);

    bool mayBeInError(std::size_t stage) const { return suspects_.contains(stage); }
    bool isInError(std::size_t stage) const;

private:
    RoundProgress& progress_;
    std::set<std::size_t> suspects_;
    std::map<ShardId, std::size_t> failing_;  // with their stages
};

}  // namespace foreshard
