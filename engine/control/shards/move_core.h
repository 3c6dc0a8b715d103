#pragma once
// MoveCore is one move of one shard. The target gets the shard's state from its newest checkpoint
// and follows its frames, while the source goes on as if nothing were; once it has what the source
// has, the next epoch is committed with the new owner, which goes on from there. Whatever dies on
// the way, the assignment log says who owns the shard: before the commit the source, after it the
// target, which then restores and replays as after a failure. Pure.
#include "engine/common/base/ids.h"
#include "engine/common/base/time.h"
#include "engine/common/model/status/snapshot.h"

#include <cstdint>
#include <optional>
#include <string>
#include <utility>

namespace foreshard {

class MoveCore {
public:
    // A target that gets no further for this long gets the shard all the same, and restores it.
    static constexpr Nanos kSilentMax = 5s;
    // What the target is behind, the shard's records wait at the change of owner.
    static constexpr Nanos kBehindMax = 10ms;
    // A target that never comes so close gets it once it has come no nearer for this long.
    static constexpr Nanos kCloseMax = 2s;
    // So does one that loads for this long.
    static constexpr Nanos kFollowMax = 5min;

    // `group`: the open plan that it is a step of; 0: none.
    MoveCore(PlanId plan, ShardId shard, NodeId from, NodeId to, Epoch epoch, Instant now,
             std::string actor = {}, LogIndex group = 0)
        : plan_(plan),
          group_(group),
          actor_(std::move(actor)),
          shard_(shard),
          from_(from),
          to_(to),
          epoch_(epoch),
          started_(now),
          heard_(now)
    {
    }

    PlanId plan() const { return plan_; }
    LogIndex group() const { return group_; }
    const std::string& actor() const { return actor_; }  // who asked for it
    ShardId shard() const { return shard_; }
    NodeId from() const { return from_; }
    NodeId to() const { return to_; }
    Epoch fromEpoch() const { return epoch_; }
    MovePhase phase() const { return phase_; }
    // How long nobody has applied the shard's frames.
    Nanos pause(Instant now) const
    {
        if (!stopped_) return {};
        return (finished_ ? *finished_ : now) - *stopped_;
    }
    // From when it was asked for.
    Nanos took(Instant now) const { return (finished_ ? *finished_ : now) - started_; }
    bool hasLostSource() const { return sourceGone_; }
    bool over() const { return isOver(phase_); }
    // Nothing has changed yet, and nothing will. False: it is too late.
    bool cancel(Instant now)
    {
        if (phase_ != MovePhase::kFollowing) return false;
        failed(now);
        return true;
    }
    LogIndex committedAt() const { return committedAt_; }

    // The target follows and has applied `applied`; `level`: as much as the source when it began.
    // `behind`: how much later than the source it has records now.
    void heard(bool level, FrameNo applied, Instant now, Nanos behind = Nanos{0})
    {
        if (applied != applied_) heard_ = now;
        applied_ = applied;
        close_ = behind <= kBehindMax;
        // By a tenth: what it still gains by more than that is worth the wait.
        if (!level || behind >= nearest_ - nearest_ / 10) return;
        nearest_ = behind;
        nearer_ = now;
    }
    // The target says that it loads the shard's state: that may take long.
    void loads(Instant now) { heard_ = now; }
    // The source is gone, or has lost the shard.
    void sourceGone(Instant since)
    {
        if (!sourceGone_) stopped_ = since;
        sourceGone_ = true;
    }
    // The source has a new epoch since the move began: a recovery was being committed then.
    void follow(Epoch epoch)
    {
        if (phase_ == MovePhase::kFollowing) epoch_ = epoch;
    }
    // True once: the new owner is to be proposed now.
    bool takeCommit(Instant now)
    {
        const bool late = now - heard_ >= kSilentMax || now - started_ >= kFollowMax;
        const bool ready = nearer_ && (close_ || now - *nearer_ >= kCloseMax);
        if (phase_ != MovePhase::kFollowing || (!ready && !sourceGone_ && !late)) return false;
        phase_ = MovePhase::kCommitting;
        return true;
    }
    void committed(LogIndex index, Instant now)
    {
        phase_ = MovePhase::kRestoring;
        committedAt_ = index;
        if (!stopped_) stopped_ = now;
    }
    void failed(Instant now)
    {
        phase_ = MovePhase::kFailed;
        finished_ = now;
    }
    // The target is live at the new epoch.
    void live(Instant now)
    {
        if (phase_ != MovePhase::kRestoring) return;
        phase_ = MovePhase::kDone;
        finished_ = now;
    }

private:
    PlanId plan_;
    LogIndex group_;
    std::string actor_;
    ShardId shard_;
    NodeId from_;
    NodeId to_;
    Epoch epoch_;
    Instant started_;
    Instant heard_;  // of progress
    FrameNo applied_ = 0;
    std::optional<Instant> stopped_;
    std::optional<Instant> finished_;
    MovePhase phase_ = MovePhase::kFollowing;
    Nanos nearest_ = Nanos::max();   // that it has been behind, once it was level
    std::optional<Instant> nearer_;  // and since when
    bool close_ = false;
    bool sourceGone_ = false;
    LogIndex committedAt_ = 0;
};

}  // namespace foreshard
