#pragma once
// ShardCore decides what one shard on a node does next: which frame may be applied, when a
// checkpoint is due and of which kind, when the shard has caught up. No threads, clock, disk or
// socket: time arrives with each call.
#include "engine/common/base/ids.h"
#include "engine/common/base/time.h"
#include "engine/common/model/checkpoint.h"
#include "engine/common/model/status/snapshot.h"

#include <algorithm>
#include <cstdint>
#include <optional>

namespace foreshard {

class ShardCore {
public:
    static constexpr Nanos kPauseMin = 100ms;
    static constexpr Nanos kPauseMax = 10s;
    static constexpr Nanos kHurriedPause = 1s;
    // After this long without damage the pause behind the next damage is a short one again.
    static constexpr Nanos kQuiet = 30s;
    // An idle shard repeats its checkpoint, because boxes are truncated only up to the
    // second-newest one. Without a repository, later repeats are full, so that old checkpoint files
    // can be deleted.
    static constexpr Nanos kIdle = 1min;
    static constexpr Nanos kIdleAgain = 60min;
    static constexpr Nanos kOutputWait = 500ms;
    static constexpr std::uint32_t kUnalignedCheckpoints = 8;

    enum class Verdict : std::uint8_t {
        kApply,      // the next frame
        kDuplicate,  // already in the state
        kAhead,      // a frame before it is missing: the edge sends both again
    };
    struct Due {
        CheckpointKind kind = CheckpointKind::kFull;
        CheckpointId base;
        CheckpointReason reason = CheckpointReason::kInterval;
        bool isEmpty = false;  // a delta that only advances the shard's position
    };

    // `restoredN` and `newest` describe the state loaded (0 and {} for an empty one).
    ShardCore(FrameNo restoredN, CheckpointId newest, Nanos interval, Instant now);

    Verdict judge(FrameNo n) const;
    // REQUIRES: judge(n) == kApply.
    void applied(FrameNo n);

    // The edge has answered the subscription: the box ends at `lastN` for now, and a shard that has
    // applied that frame is live.
    void subscribed(FrameNo lastN);
    // True for one call after the shard has become live.
    bool takeCaughtUp();
    ShardState state() const { return state_; }
    FrameNo appliedN() const { return applied_; }
    // The newest checkpoint of this shard that the node knows to be listed.
    CheckpointId newest() const { return newest_; }

    // The elapsed share of the interval is kept. Unless a long interval changes gradually, the next
    // checkpoint still follows the last one after between half and all of the new interval.
    void setInterval(Nanos interval, Instant now);
    Nanos interval() const { return interval_; }
    // Asks for a checkpoint as soon as possible, whatever the interval.
    void request(CheckpointReason reason) { requested_ = reason; }
    // The end of the stream waits for the checkpoint: a long pause behind damage ends soon.
    void hurry(Instant now) { pausedUntil_ = std::min(pausedUntil_, now + kHurriedPause); }
    // The checkpoint to start now, if any. At most one is under way.
    // `isUploaded`: a repository has the current state, from the newest checkpoint.
    std::optional<Due> due(Instant now, bool isUploaded = false) const;
    void started(Instant now, CheckpointKind kind, bool isEmpty = false);
    // The started checkpoint gives way to frames until then. A longer delay would endanger the
    // recovery target, and a requested checkpoint is being waited for.
    Instant packDeadline() const { return requested_ ? last_.start : last_.packDeadline; }
    // The started checkpoint waits until then for its outputs to be confirmed.
    Instant outputDeadline() const { return last_.start + std::min(interval_ / 2, kOutputWait); }
    // `bytes` and `keys`: of the checkpoint. `liveKeys`: of the state.
    void committed(CheckpointId id, std::uint64_t bytes, std::uint64_t keys = 0,
                   std::uint64_t liveKeys = 0);
    // The checkpoint could not be stored, or was not listed; the next one must be full.
    void failed();
    // The base of the next delta is damaged: a full checkpoint is due, after a pause that doubles
    // each time damage comes again within kQuiet.
    void rebase(Instant now);
    // The state is no longer what the frames and the newest checkpoint lead to: a full checkpoint
    // is due at once, even without any frame.
    void reshaped()
    {
        needFull_ = rebase_ = reshaped_ = true;
        requested_ = CheckpointReason::kReshard;
    }
    // The first checkpoint may be a delta on the restored chain, which is not empty.
    void continueChain(const std::vector<CheckpointInfo>& chain);
    // The shard has a new epoch and the same state; of that the checkpoints hold what came up to
    // `savedN`. REQUIRES: that is applied. `keepsBase`: newest() may still be the base of a delta.
    void goOn(FrameNo savedN, bool keepsBase = false)
    {
        if (inFlight_ || !keepsBase) failed();
        checkpointed_ = savedN;
    }

private:
    Instant nextDue() const;
    bool hasLongChain() const;

    FrameNo applied_;
    FrameNo checkpointed_;
    FrameNo startedN_ = 0;
    CheckpointId newest_;
    Nanos interval_;
    struct {
        Instant start;
        Instant packDeadline;
        // Checkpoints are due at multiples of the interval, so that shards share their writes and
        // syncs. Aligning costs half a checkpoint, so it waits until the interval is stable.
        std::uint32_t unalignedLeft = 0;
        Instant unalignedDue = {};
    } last_;  // checkpoint
    std::optional<FrameNo> target_;
    ShardState state_ = ShardState::kReplaying;
    std::optional<CheckpointReason> requested_;
    bool caughtUp_ = false;
    bool inFlight_ = false;
    bool needFull_ = false;
    bool rebase_ = false;
    bool repeated_ = false;  // the last checkpoint contained no new frame
    bool reshaped_ = false;  // what it has matters to others, also without any frame
    struct {
        std::uint32_t deltas = 0;
        std::uint64_t fullBytes = 0;
        std::uint64_t deltaBytes = 0;
        std::uint64_t keys = 0;
        std::uint64_t liveKeys = UINT64_MAX;    // at the last checkpoint of this owner
        std::optional<CheckpointId> emptyBase;  // of the last checkpoint, if that was empty
    } chain_;
    Nanos pause_{0};
    Instant pausedUntil_;
};

}  // namespace foreshard
