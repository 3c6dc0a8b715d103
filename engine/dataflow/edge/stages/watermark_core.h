#pragma once
// WatermarkCore follows every stage frame until its shard has applied it and its outputs are
// appended. From that it derives the stages' watermarks, the shards that need a frame of time, and
// the end of the job; docs/internals/stages.md has the rules. Stages are indexes into Plan::stages.
// Pure.
#include "engine/common/model/message.h"
#include "engine/dataflow/edge/stages/stage_progress.h"
#include "engine/query/pipeline/plan.h"

#include <deque>
#include <functional>
#include <span>

namespace foreshard {

class WatermarkCore {
public:
    struct Clocks {
        std::int64_t streamMs = kNoTime;
        std::int64_t arrivalMs = kNoTime;  // no row that is still to be appended arrived earlier
        // At the end of the input: the arrival time that closes every window.
        std::int64_t finalArrivalMs = kNoTime;
        bool awaitsSenders = false;  // nothing after a shuffle is settled before they have ended
        std::span<const std::int64_t> tableMs = {};  // empty: streamMs applies to every table
        std::int64_t wallMs = kNoTime;
    };
    struct SentFrame {
        FrameNo n = 0;
        std::uint32_t rows = 0;
        std::uint64_t bytes = 0;
        Instant dueAt = {};
        std::int64_t beforeMs = kNoTime;  // set by sent()
    };

    // The plan outlives the core.
    WatermarkCore(const sql::Plan& plan, const StageProgress& progress);

    void assign(const RouteTable& routes, const ProgressByShard& progress);
    // Call this for all rows of a batch before appended() and advance() account for them.
    void sent(ShardId id, SentFrame frame);
    void heard(const Applied& applied);
    // The shard's outputs up to frame `n` are in the buffer boxes.
    void appended(ShardId id, FrameNo n);
    // Finds the shards whose last Applied was lost and will not be repeated.
    void probeSilent(const std::function<FrameNo(ShardId)>& confirmedN);
    // The rows of the stage's shuffle are appended up to this watermark of all its senders.
    void received(std::size_t stage, std::int64_t ms, bool ended);
    // From now on, the stage's watermark and the time up to which it is complete rise no further.
    void limit(std::size_t stage, std::int64_t inputMs, std::int64_t outputMs);
    void advance(const Clocks& clocks);

    std::int64_t watermarkMs(std::size_t stage) const { return stages_[stage].watermarkMs; }
    std::int64_t watermarkOf(ShardId id) const { return watermarkMs(shards_.at(id).stage); }
    // The shards that need a frame of time.
    std::vector<ShardId> waiting() const;
    // Nothing for a frame from before the start.
    std::optional<Instant> dueAt(ShardId id, FrameNo n) const;

    bool hasSettled(ShardId id, FrameNo n) const;

    // The following are as of the last advance(). No stage has work left:
    bool settled() const { return settled_; }
    // Neither has this stage or an earlier one:
    bool isFinal(std::size_t stage) const { return stages_[stage].settled; }
    std::int64_t completeMs(std::size_t stage) const { return stages_[stage].completeMs; }
    // The least watermark of the stage's inputs from sources and the wall clock.
    std::int64_t sourceMs(std::size_t stage, bool withShuffles) const;
    // Of the frames that the stage, or any later stage, has not applied:
    std::uint64_t backlogOf(std::size_t stage) const { return stages_[stage].backlogBytes; }
    std::uint64_t backlogAfter(std::size_t stage) const;
    // In this or a later stage, outputs that did not fit their frame wait under a timer of kNoTime.
    bool overflowsFrom(std::size_t stage) const { return stage < overflowEnd_; }

private:
    struct Shard {
        std::size_t stage = 0;
        Epoch slotsSince;
        FrameNo sent = 0;
        FrameNo heard = 0;
        FrameNo staleUpTo = 0;  // the timers after these frames are those of other slots
        FrameNo outputN = 0;
        std::uint64_t backlogBytes = 0;
        std::int64_t wakeMs = kNeverMs;        // the next timer after frame `heard`
        std::int64_t settledWakeMs = kNoTime;  // the same before `frames`; kNoTime: it may be any
        bool needsProbe = true;
        std::deque<SentFrame> frames;  // unapplied, or with outputs that are not appended
        std::deque<Applied> reports;   // that wait for those outputs

        void settle();
        // No later output of the shard that is on time is earlier than this.
        std::int64_t completeMs() const;
    };
    struct Stage {
        std::int64_t watermarkMs = kNoTime;
        std::int64_t completeMs = kNoTime;
        std::uint64_t backlogBytes = 0;
        std::vector<const Shard*> shards = {};
        bool settled = false;
        std::int64_t receivedMs = kNoTime;
        bool sendersEnded = false;
        std::int64_t inputLimitMs = kNeverMs;
        std::int64_t outputLimitMs = kNeverMs;
        std::int64_t sourceMs = kNeverMs;
        std::int64_t shuffledMs = kNeverMs;
    };

    std::int64_t inputWatermark(const sql::StageInput& input, const Clocks& clocks) const;
    // Returns the least watermark of the stage's inputs.
    std::int64_t readInputs(std::size_t index, const Clocks& clocks);

    const sql::Plan& plan_;
    // Without the shards that a merge ends: the survivor applies nothing until their outputs are
    // confirmed, and then reports their timers.
    std::map<ShardId, Shard> shards_;
    std::vector<Stage> stages_;
    std::size_t overflowEnd_ = 0;
    bool settled_ = false;  // within advance(): of the stages so far
};

}  // namespace foreshard
