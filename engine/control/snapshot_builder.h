#pragma once
// SnapshotBuilder shows the cluster as plain values: the state in force, the recent past (bounded:
// events, moves, recoveries, checkpoints) and the figures of the run. It decides nothing. Pure: the
// time of day arrives with what is noted.
#include "engine/common/base/time.h"
#include "engine/control/control_options.h"
#include "engine/control/history_rings.h"
#include "engine/control/latency_figures.h"
#include "engine/control/run_figures.h"
#include "engine/control/shards/checkpoint_core.h"
#include "engine/control/shards/ownership_core.h"
#include "engine/control/shards/recovery_forecast.h"
#include "engine/control/view/control_view.h"
#include "engine/control/view/flow_meter.h"
#include "engine/control/view/load_tracker.h"
#include "engine/control/view/sink_monitor.h"
#include "engine/control/view/stage_meter.h"
#include "engine/common/model/status/snapshot.h"
#include "engine/control/view/work_meter.h"

#include <cstdint>
#include <string>

namespace foreshard {

class SnapshotBuilder {
public:
    struct Parts {
        const OwnershipCore& ownership;
        const CheckpointCore& checkpoints;
        const LoadTracker& loads;
        const SinkMonitor& sink;
    };
    // What only the engine as a whole knows.
    struct Engine {
        EngineState state = EngineState::kStarting;
        std::string failure;
        double uptimeSeconds = 0;
        std::uint64_t refusedMessages = 0;
        bool firstLife = false;  // no engine ran on this directory before
        BalanceMode balance = BalanceMode::kOff;
    };

    SnapshotBuilder(const ControlView& view, Parts parts, const ControlOptions& options)
        : view_(view),
          parts_(parts),
          options_(options),
          recoveries_(view, parts.loads, parts.ownership),
          stages_(view, parts.loads, options.stages)
    {
    }

    // Where control goes on at `now`, with what the one before has left.
    // Gives the drills whose end nobody has seen: they are over with that.
    std::vector<DrillSnapshot> goOn(Instant now, WallMillis wallMs,
                                    std::optional<HistoryRings> past);
    std::uint64_t lastProposal() const
    {
        const auto& proposals = rings_.proposals.items();
        return proposals.empty() ? 0 : proposals.back().id;
    }
    // For the next control. `began`: this one.
    HistoryRings past(Instant began) const;
    // When this run began, if another control was there before.
    Instant began() const { return rings_.began; }
    // Each returns what was noted, with its time and number.
    const EventSnapshot& note(const Say& event, WallMillis now);
    const MoveSnapshot& note(const MoveSnapshot& move, WallMillis now);
    const RecoverySnapshot& note(const RecoverySnapshot& recovery, WallMillis now);
    const ProposalSnapshot& note(const ProposalSnapshot& proposal, WallMillis now);
    const DrillSnapshot& note(const DrillSnapshot& drill, WallMillis now);
    void note(const CheckpointInfo& checkpoint) { rings_.checkpoints.push(checkpoint); }
    void heard(const NodeReport& report);
    void heard(const Recovered& recovered);
    // To be called some times a second, also when nobody looks.
    void sample(Instant now);
    StageMeter& stages() { return stages_; }

    // Until records were applied, over the last 10 s.
    LatencySnapshot latency() const { return latency_.ofLate(); }
    ClusterSnapshot build(Instant now, WallMillis wallMs, const Engine& engine, RaftSnapshot raft);

private:
    ShardSnapshot shard(const ShardAssignment& owner) const;
    void addNodes(ClusterSnapshot& snapshot, Instant now) const;
    double oldestNodeSeconds() const;
    void addTotals(ClusterSnapshot& snapshot, bool firstLife) const;
    RunTotals totals() const;
    SinkSnapshot sink() const;
    std::vector<OperatorSnapshot> operators();
    void addPlans(ClusterSnapshot& snapshot) const;
    void refreshStates();

    const ControlView& view_;
    Parts parts_;
    const ControlOptions& options_;
    RecoveryForecast recoveries_;
    StageMeter stages_;
    std::vector<OperatorSnapshot> operators_;  // when all shards were last heard of
    HistoryRings rings_;
    RunFigures figures_;
    FlowMeter flow_;
    WorkMeter work_;
    LatencyFigures latency_;        // until records were applied
    LatencyFigures outputLatency_;  // until the sink had their outputs
    std::uint64_t seq_ = 0;
};

}  // namespace foreshard
