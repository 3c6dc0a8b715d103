#pragma once
// The gate's descriptions of the commands that change shards or their placement. Pure.
#include "engine/common/model/command.h"
#include "engine/common/model/status/snapshot.h"
#include "ui/bridge/commands/change_gate.h"

namespace foreshard::ui {

// Appends a sentence if the splits and merges among `steps` make savepoints unusable.
QString withSavepointWarning(const QString& warning, const std::vector<PlanStep>& steps,
                             const ClusterSnapshot& snapshot);
// A sentence on the records that a change replays.
QString replayCost(std::uint64_t records);
// A sentence if so many nodes are too few for the forecast load.
QString capacityWarning(const ClusterSnapshot& snapshot, std::size_t nodes);

Change changeFor(const MoveCommand& move, const ClusterSnapshot& snapshot);
Change changeFor(const PlanCommand& plan, const ClusterSnapshot& snapshot);
Change changeFor(const ClusterPlanCommand& plan, const ClusterSnapshot& snapshot);
Change changeFor(const SplitCommand& split, const ClusterSnapshot& snapshot);
Change changeFor(const MergeCommand& merge, const ClusterSnapshot& snapshot);
Change changeFor(const IsolateCommand& isolate, const ClusterSnapshot& snapshot);
Change changeFor(const DrainCommand& drain, const ClusterSnapshot& snapshot);
Change changeFor(const CordonCommand& cordon, const ClusterSnapshot& snapshot);
Change changeFor(const RebalanceCommand& rebalance, const ClusterSnapshot& snapshot);
Change changeFor(const RescaleCommand& rescale, const ClusterSnapshot& snapshot);
Change changeFor(const CancelCommand& cancel, const ClusterSnapshot& snapshot);
Change changeFor(const UndoCommand& undo, const ClusterSnapshot& snapshot);
Change changeFor(const DecideCommand& decide, const ClusterSnapshot& snapshot);
Change changeFor(const IntervalCommand& interval, const ClusterSnapshot& snapshot);
Change changeFor(const StandbyCommand& standby, const ClusterSnapshot& snapshot);
Change changeFor(const CheckpointCommand& checkpoint, const ClusterSnapshot& snapshot);

}  // namespace foreshard::ui
