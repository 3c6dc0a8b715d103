#pragma once
// FailoverModel estimates what a successor needs for a partition whose machine is lost: rereading
// the log and the source, loading the checkpoints, and the replay. Each real restore corrects
// the estimates, and so do rehearsals of the rereading. Lives on control's strand. Pure.
#include "engine/control/view/control_view.h"
#include "engine/forecast/predict/replay_budget.h"
#include "engine/forecast/predict/replay_guard.h"

#include <functional>

namespace foreshard {

struct RereadWork {
    double frames = 0;  // these two come from the partition log
    double bytes = 0;
    double sourceRecords = 0;
};

struct Reread {
    RereadWork work = {};
    Nanos time{0};
};

class FailoverModel {
public:
    static constexpr char kBlobKey[] = "failover-speed";

    struct Options {
        std::vector<StageSnapshot> stages = {};
        NodeId homeNode = {};
        bool rereadsSource = false;  // the log has the offsets of source records instead of frames
        Reread atStart = {};         // of this worker
        std::function<void(BlobWritten)> store = {};  // in the control log; may be empty
        // Begins to reread as a successor would, and later calls noteRehearsal(). May be empty.
        std::function<void()> rehearse = {};
    };

    // `state` has what earlier workers have learned.
    FailoverModel(Options options, const ControlState& state);

    // Call this for each report of the edge.
    void observe(Instant now, const ControlView& view);
    void noteRecovered(const ControlView& view, const Recovered& recovered);
    // A failed rehearsal has no work.
    void noteRehearsal(const Reread& reread);

    // Any other shard stays in the memory of its guest.
    bool isOnOwner(const ShardAssignment& shard) const { return shard.node == options_.homeNode; }
    // From the loss of the machine until its successor begins to reread.
    static Nanos waitTime();
    // From then until the shards replay, if the machine were lost now.
    Nanos restoreTime() const;
    // To apply again what the shard has applied since its newest checkpoint.
    double replaySeconds(ShardId shard) const;
    void complete(NodeAhead& node) const;
    void complete(ShardId id, std::uint32_t stage, BudgetedShard& shard) const;
    ReplayGuard& guard() { return guard_; }

private:
    // Seconds at the typical speed.
    struct Rereading {
        double log = 0;
        double source = 0;
    };
    struct Shard {
        FrameNo lastN = 0;
        CheckpointId newest = {};
        Rereading saved = {};  // the total when its checkpoint last covered all its frames
        double loading = 0;
        double work = 0;  // these two since that checkpoint
        double replay = 0;
        FrameNo applied = 0;  // these two as its node last reported them
        std::int64_t busyNanos = 0;

        void addReplay(const NodeShardReport& report);
    };
    // Measured times divided by the typical ones.
    struct Corrections {
        double rereading = 1;
        double loading = 1;
    };

    bool readsSource(std::uint32_t stage) const;
    void learn();
    void storeCorrections() const;
    void considerRehearsal(Instant now, const ControlView& view);
    void measureRates(Instant now);

    Options options_;
    std::map<ShardId, Shard> shards_;
    Rereading total_;
    Rereading unsaved_;
    Rereading perSecond_;
    std::optional<std::pair<Instant, Rereading>> measuredAt_;
    double loading_ = 0;
    Corrections corrections_;
    ReplayGuard guard_;
    struct {
        std::size_t shards = 0;
        double expected = 0;
        double measured = 0;
    } loaded_;  // at this worker's start
    struct {
        std::optional<Instant> dueAt;
        Nanos pause = 30s;
        bool isRunning = false;
    } rehearsal_;
};

}  // namespace foreshard
