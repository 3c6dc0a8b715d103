#pragma once
// ControlCore is control without the world: messages, ticks and outcomes of appends in, effects
// out. It owns the parts, each of which decides one thing, and hands every event to the part whose
// it is:
//   OwnershipCore   who owns each shard, take-over and moves
//   CheckpointCore  which checkpoints are listed, read back, invalidated; truncation
//   RestoreCore     going back to an older checkpoint
//   SavepointCore   named checkpoints that are kept until released
//   ReshardCore     splits and merges of shards
//   Planner, PlanCommands, PlanCore   plans: drawn up, asked for, carried out
//   Balancer        asks for plans before a node has too much to do
//   LoadMemory      the offered load, now and over five weeks
//   Lookahead       prepares shards for forecast load
//   NodePool        nodes that join and leave
//   Autoscaler      how many nodes are wanted
//   DrillCore       faults on purpose, and how the cluster comes through them
//   CommandCore     what operators ask for
//   QuarantineCore  records on which the operator fails
//   LoadCore        loads, forecasts, intervals
//   EndCore         when the engine has ended
//   SinkMonitor, NodeTable, EdgeTable   what is known of them
//   SnapshotBuilder shows it
// Pure: no clock, thread, disk or socket; time and the state of the log arrive with each call.
#include "engine/common/base/time.h"
#include "engine/control/command_core.h"
#include "engine/control/control_options.h"
#include "engine/control/drill_core.h"
#include "engine/control/end_core.h"
#include "engine/control/plans/balancer.h"
#include "engine/control/plans/plan_commands.h"
#include "engine/control/plans/plan_core.h"
#include "engine/control/plans/planner.h"
#include "engine/control/plans/promise_watch.h"
#include "engine/control/pool/node_pool.h"
#include "engine/control/scaling/autoscaler.h"
#include "engine/control/shards/checkpoint_core.h"
#include "engine/control/shards/ownership_core.h"
#include "engine/control/shards/quarantine_core.h"
#include "engine/control/shards/reshard_core.h"
#include "engine/control/shards/restore_core.h"
#include "engine/control/shards/savepoint_core.h"
#include "engine/control/snapshot_builder.h"
#include "engine/control/view/control_view.h"
#include "engine/control/view/effects.h"
#include "engine/control/view/load_core.h"
#include "engine/control/view/sink_monitor.h"

#include <cstdint>
#include <set>
#include <string>
#include <vector>

namespace foreshard {

class ControlCore {
public:
    // What is durable, and what is on its way there; it changes only between calls.
    struct Log {
        const ControlState& state;
        const SuspectCore& suspects;
        const PendingAppends& pending;
    };
    // What has become of an append.
    struct Outcome {
        Status status;
        LogIndex index = 0;         // of a change of the shard map
        CheckpointInfo checkpoint;  // that was listed
    };

    // `firstId`: of the requests; higher than every id that an earlier control has used.
    ControlCore(const ControlOptions& options, const NodeSupervisor& supervisor, Log log,
                std::uint64_t firstId);
    ControlCore(const ControlCore&) = delete;
    ControlCore& operator=(const ControlCore&) = delete;

    // Commits the first shard map of this start: until then nobody is told anything.
    void begin(Instant now, Effects& effects);
    void message(Instant now, const std::string& from, const Message& message, Effects& effects);
    // `ran`: for how long of the time since the last call control itself ran.
    void tick(Instant now, Nanos ran, const std::vector<NodePulse>& pulses, Effects& effects);
    void appended(Instant now, const Ticket& ticket, const Outcome& outcome, Effects& effects);
    void stop(Effects& effects);
    // The node has ended, as its supervisor saw.
    void nodeGone(Instant now, NodeId node, Effects& effects);
    // A checkpoint's file is gone, though nothing has read it.
    void lost(ShardId shard, CheckpointId id, const std::string& text, Effects& effects);
    // See CheckpointCore: what may be reinstated at a start, when its files hold.
    std::vector<std::vector<CheckpointInfo>> repairable(ShardId shard) const
    {
        return checkpoints_.repairable(shard);
    }
    void repaired(const std::vector<CheckpointInfo>& chain, Effects& effects);
    // The engine is done or has failed: from here on it only answers.
    void noteOver() { life_.over = true; }

    const CheckpointCore& checkpoints() const { return checkpoints_; }
    bool ready() const { return life_.ready; }
    bool stopping() const { return life_.stopping; }
    bool firstLife() const { return life_.first; }
    // What the last tick found; kSettled: nothing is missing any more.
    EndCore::Step end() const { return ticks_.end; }
    const ControlView& view() const { return view_; }
    LoadTracker& loads() { return loads_.tracker(); }
    std::vector<CommandCore::Watcher> watchers(Instant now)
    {
        return asked_.commands.watchers(now);
    }
    SnapshotBuilder& snapshots() { return snapshots_; }
    Balancer& balancer() { return plans_.balancer; }
    DrillCore& drills() { return asked_.drills; }
    const Autoscaler& autoscaler() const { return scaling_.autoscaler; }

private:
    struct Plans {
        MoveBudget budget;
        Planner planner;
        PlanCommands commands;
        PlanCore core;
        Balancer balancer;
        PromiseWatch promise;
    };

    void nodeHeard(Instant now, const NodeReport& report, Effects& effects);
    // A node on a machine of its own cannot go on: the engine can.
    void nodeFailed(Instant now, const NodeReport& report, Effects& effects);
    void edgeHeard(Instant now, const EdgeReport& report, Effects& effects);
    void recovered(Instant now, const Recovered& recovered, Effects& effects);
    void watchNodes(Instant now, Nanos ran, const std::vector<NodePulse>& pulses, Effects& effects);
    void watchSink(Instant now, Effects& effects);
    void began(Instant now, const Status& status, Effects& effects);

    const ControlOptions& options_;
    const NodeSupervisor& supervisor_;
    EngineLife life_;
    struct Ticks {
        std::uint64_t count = 0;
        EndCore::Step end = EndCore::Step::kGoOn;  // what the last one found
    } ticks_;
    std::set<ShardId> settingBack_;
    NodeTable nodes_;
    EdgeTable edge_;
    ControlView view_;
    LoadCore loads_;
    OwnershipCore ownership_;
    CheckpointCore checkpoints_;
    RestoreCore restores_;
    ReshardCore reshards_;
    Plans plans_;
    struct Asked {  // by people
        SavepointCore savepoints;
        DrillCore drills;
        CommandCore commands;
    } asked_;
    struct Scaling {
        LoadMemory memory;
        Lookahead ahead;
        NodePool pool;
        Autoscaler autoscaler;
    } scaling_;
    QuarantineCore quarantine_;
    SinkMonitor sink_;
    EndCore ending_;
    SnapshotBuilder snapshots_;
};

}  // namespace foreshard
