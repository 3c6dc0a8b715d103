#pragma once
// PlanCommands answers the commands that change which node has or follows which keys: what would be
// done, with what it is expected to bring, and the entry of the log that does it or begins it.
// Pure.
#include "engine/common/base/time.h"
#include "engine/control/plans/planner.h"
#include "engine/control/shards/ownership_core.h"
#include "engine/control/shards/reshard_core.h"
#include "engine/control/view/control_view.h"
#include "engine/control/view/effects.h"
#include "engine/common/model/command.h"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace foreshard {

class PlanCommands {
public:
    struct Outcome {
        std::string text;  // what is done
        PlanForecast forecast = {};
        std::optional<AssignmentEntry> entry = {};  // is to be committed first
        std::vector<ShardId> changed = {};          // whose owners are to be told then
    };

    // `wholeKeys`: a sink or an operator needs all records of a key in one shard.
    PlanCommands(const ControlView& view, OwnershipCore& ownership, const ReshardCore& reshards,
                 const Planner& planner, bool wholeKeys)
        : view_(view),
          ownership_(ownership),
          reshards_(reshards),
          planner_(planner),
          wholeKeys_(wholeKeys)
    {
    }

    // With `dryRun` set nothing is begun. Nothing for a command that is none of these.
    std::optional<Result<Outcome>> take(Instant now, const Command& command, Effects& effects);

private:
    Result<Outcome> move(const MoveCommand& move) const;
    Status movable(const MoveCommand& move) const;
    Result<Outcome> split(SplitCommand split) const;
    Result<Outcome> merge(const MergeCommand& merge) const;
    Result<Outcome> isolate(const IsolateCommand& isolate) const;
    Result<Outcome> drain(NodeId node) const;
    Result<Outcome> cordon(const CordonCommand& cordon) const;
    Result<Outcome> standby(const StandbyCommand& standby) const;
    Result<Outcome> rebalance() const;
    Result<Outcome> rescale(std::uint32_t shards) const;
    Result<Outcome> plan(const PlanCommand& plan) const;
    Result<Outcome> cancel(Instant now, const Command& command, const CancelCommand& cancel,
                           Effects& effects);
    Result<Outcome> undo(Instant now, const Command& command, LogIndex plan, Effects& effects);
    Status knownNode(NodeId node) const;
    Status mayGet(NodeId node) const;             // known, and not gone
    Result<NodeId> nodeFor(NodeId wanted) const;  // one that is there
    NodeId nodeBehind(NodeId node) const;
    Status nothingComesTo(NodeId node) const;
    Outcome reslot(AssignmentEntry entry, const PlanStep& step) const;
    // A plan that PlanCore carries out. `reason` says what it is.
    Outcome opened(std::vector<PlanStep> steps, std::string reason) const;

    const ControlView& view_;
    OwnershipCore& ownership_;
    const ReshardCore& reshards_;
    const Planner& planner_;
    bool wholeKeys_;
};

}  // namespace foreshard
