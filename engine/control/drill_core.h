#pragma once
// DrillCore carries out faults on purpose, and follows each until the cluster is through it: what
// was promised and forecast stands beside what came. Pure: effects say what is to be done.
#include "engine/common/base/time.h"
#include "engine/control/shards/checkpoint_core.h"
#include "engine/control/shards/ownership_core.h"
#include "engine/control/shards/recovery_forecast.h"
#include "engine/control/view/control_view.h"
#include "engine/control/view/effects.h"
#include "engine/control/view/engine_life.h"
#include "engine/control/view/load_tracker.h"
#include "engine/common/model/command.h"

#include <map>
#include <string>
#include <vector>

namespace foreshard {

class DrillCore {
public:
    static constexpr Nanos kStill = 2s;  // that a node or box does nothing
    static constexpr Nanos kModelWrong = 30s;
    static constexpr Nanos kPatience = 60s;  // behind it a drill counts as failed

    struct Parts {
        OwnershipCore& ownership;
        CheckpointCore& checkpoints;
        LoadTracker& loads;
        NodeTable& nodes;
    };

    DrillCore(const ControlView& view, const EngineLife& life, Parts parts)
        : view_(view), life_(life), parts_(parts), forecast_(view, parts.loads, parts.ownership)
    {
    }

    // Begins; with `dryRun` only says what it would do.
    Result<std::string> take(Instant now, const Command& command, const DrillCommand& drill,
                             Effects& effects);
    // A shard is back.
    void recovered(const RecoverySnapshot& recovery);
    void step(Instant now, Effects& effects);

private:
    struct Running {
        DrillSnapshot card;
        Instant began;
        std::map<ShardId, Nanos> forecast = {};   // of each shard that is away
        std::map<ShardId, FrameNo> applied = {};  // before it
        std::map<ShardId, RecoverySnapshot> back = {};
        CheckpointId lost = {};
    };

    // What the drill does, and to whom; or why it cannot be.
    Result<std::string> describe(const DrillCommand& drill, Instant now) const;
    Result<std::string> describeMember(const DrillCommand& drill) const;
    void begin(Instant now, const DrillCommand& drill, const std::string& text, Effects& effects);
    void killNode(Instant now, NodeId node, Running& running, Effects& effects);
    std::vector<ShardId> shardsOf(NodeId node) const;
    bool isOver(Instant now, Running& running) const;
    bool isBack(Running& running) const;
    bool hasCaughtUp(Instant now, Running& running) const;
    bool hasAnother(Instant now, Running& running) const;

    const ControlView& view_;
    const EngineLife& life_;
    Parts parts_;
    RecoveryForecast forecast_;
    std::vector<Running> running_;
};

}  // namespace foreshard
