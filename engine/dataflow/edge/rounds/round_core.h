#pragma once
// RoundCore divides the rows of a pipeline into rounds, and lets each stage receive them in the
// order of their rounds. docs/internals/rounds.md has the protocol and its terms. Stages are
// indexes into Plan::stages. Pure.
#include "engine/common/model/rows/frame.h"
#include "engine/dataflow/edge/rounds/boundary_drain.h"
#include "engine/dataflow/edge/rounds/commit_points.h"
#include "engine/dataflow/edge/rounds/output_errors.h"
#include "engine/dataflow/edge/rounds/round_pace.h"
#include "engine/dataflow/edge/stages/watermark_core.h"

#include <bitset>

namespace foreshard {

using StageSet = std::bitset<sql::Plan::kStagesMax>;

class RoundCore {
public:
    // What the edge knows of a shuffle that rounds cross.
    struct Shuffle {
        std::uint64_t received = 0;  // the round that all senders have ended
        // Durable in this partition:
        std::uint64_t reserved = 0;
        std::int64_t watermarkMs = kNoTime;
    };
    struct Closing {
        StageSet stages;              // that have all rows of their round
        std::vector<ShardId> shards;  // that need a frame to close it
    };

    // `progress` and `watermarks` outlive the core.
    RoundCore(const sql::Plan& plan, StageProgress& progress, WatermarkCore& watermarks,
              bool hasSinks = false);

    const RoundRules& rules() const { return rules_; }
    RoundPace& pace() { return pace_; }
    CommitPoints& commits() { return commits_; }
    BoundaryDrain& drain() { return drain_; }
    const BoundaryDrain& drain() const { return drain_; }

    void assign(const RouteTable& routes);
    // `hasFailures`: the frame may put an output in error, or end that.
    void sent(ShardId id, FrameNo n, bool hasFailures = false);
    void heard(const Applied& applied);

    // Whether the shard may get the source's next rows.
    bool admitsSourceRows(ShardId id) const;
    // The newest frame of the shard whose outputs may be passed on.
    FrameNo outputLimit(std::size_t stage, ShardId id) const;

    // Starts, ends and abandons rounds. Call WatermarkCore::advance() before this and close(), and
    // again if either returns true.
    bool advance(Instant now, bool inputIsOver, bool isStopped);
    Closing closing() const;
    // Sets the OutputMode of a frame. `closingStages` is empty unless it is its shard's last one in
    // the batch.
    void stamp(FrameHeader& header, const StageSet& closingStages);
    // Closes a round in the stages that need no further frame for it.
    bool close();
    // The rows of the rounds up to this one belong to the next.
    void abandon(std::uint64_t round);
    // No round is in flight, and none is needed or possible.
    bool isIdle() const;
    struct Standing {
        std::uint64_t needed = 0;  // the newest round that has frames
        std::uint64_t ended = 0;   // the newest round that all stages have ended
        // The run began inside a transaction or the loading of a table. The sink commits only at
        // the end of a round, so outputs from before the start wait for more input.
        bool awaitsInput = false;
        std::vector<OutputRound> pending =
            {};  // where the outputs' next rounds end at the earliest
    };
    Standing standing() const;

    Shuffle& shuffle(std::size_t stage) { return stages_[stage].shuffle; }
    RoundMark markOf(std::size_t stage) const;
    // Of any partition.
    void follow(const RoundMark& mark);
    // The stage has ended all its rounds, and still receives rows of one that has started.
    bool isReceiving(std::size_t stage) const
    {
        return stages_[stage].cuts.empty() && !stages_[stage].limitsMs.empty();
    }
    // The newest round that all readers of the stage have closed.
    std::uint64_t closedAfter(std::size_t stage) const;

private:
    struct Shard {
        std::size_t stage = 0;
        Epoch slotsSince;
        FrameNo sent = 0;
        std::int64_t sentMs = kNoTime;  // the watermark of that frame
        Applied heard = {};
        bool needsFrame = true;  // it is unknown, or may hold changes
        FrameNo released = 0;    // the newest frame that may have left rows in a queue, or failures
        bool withholds = false;  // its last round has ended in error

        // To close its round.
        bool lacksFrame(const WatermarkCore& watermarks, const OutputErrors& errors) const;
        bool mayRelease(const RoundRules& rules, const WatermarkCore& watermarks) const;
    };
    // The last frames of a round that a stage has closed.
    struct Cut {
        std::int64_t watermarkMs = kNoTime;
        std::map<ShardId, RoundEnd> ends = {};
        bool hasFailed = false;
    };
    struct Stage {
        std::uint64_t ended = 0;
        std::int64_t endedMs = kNoTime;
        std::deque<Cut> cuts = {};               // of the following rounds
        std::deque<std::int64_t> limitsMs = {};  // of the started rounds after those
        std::vector<ShardId> shards = {};
        std::uint32_t failures = 0;       // in a row
        std::uint32_t carefulRounds = 0;  // that close only when the shards have no work left
        Shuffle shuffle = {};

        std::uint64_t closed() const { return ended + cuts.size(); }
    };

    bool mayClose(std::size_t stage) const;
    bool start(Instant now, bool inputIsOver);
    bool end(std::size_t index);
    void limitWatermarks();

    RoundRules rules_;
    StageProgress& progress_;
    WatermarkCore& watermarks_;
    RoundPace pace_;
    CommitPoints commits_;
    BoundaryDrain drain_;
    OutputErrors errors_;
    std::map<ShardId, Shard> shards_;  // without those that a merge ends
    std::vector<Stage> stages_;
    std::uint64_t owner_;  // see RoundMark
    std::uint64_t started_ = 0;
    std::uint64_t abandoned_ = 0;
    std::uint64_t needed_ = 0;  // the newest round that has frames
    std::uint64_t startedElsewhere_ = 0;
    bool isAlone_ = false;  // a stopping edge waits for no other partition
};

}  // namespace foreshard
