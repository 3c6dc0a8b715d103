#include "engine/dataflow/node/shard_core.h"

#include "engine/common/base/check.h"
#include "engine/common/model/checkpoint_chain.h"
#include "engine/common/model/scaling/recovery_target.h"

#include <algorithm>

namespace foreshard {

ShardCore::ShardCore(FrameNo restoredN, CheckpointId newest, Nanos interval, Instant now)
    : applied_(restoredN),
      checkpointed_(restoredN),
      newest_(newest),
      interval_(interval),
      last_{now, {}}
{
    // The restored chain may be long already. The first checkpoint of this owner is full, so that
    // chains stay bounded.
    needFull_ = true;
}

void ShardCore::continueChain(const std::vector<CheckpointInfo>& chain)
{
    needFull_ = false;
    chain_.deltas = static_cast<std::uint32_t>(chain.size() - 1);
    chain_.fullBytes = chain.front().bytes;
    for (std::size_t i = 1; i < chain.size(); ++i)
        chain_.deltaBytes += chain[i].bytes;
    for (const CheckpointInfo& info : chain)
        chain_.keys += info.keys;
}

ShardCore::Verdict ShardCore::judge(FrameNo n) const
{
    if (n <= applied_) return Verdict::kDuplicate;
    if (n > applied_ + 1) return Verdict::kAhead;
    return Verdict::kApply;
}

void ShardCore::applied(FrameNo n)
{
    FS_CHECK(judge(n) == Verdict::kApply);
    applied_ = n;
    if (target_) subscribed(*target_);
}

void ShardCore::subscribed(FrameNo lastN)
{
    if (state_ != ShardState::kReplaying) return;
    if (!target_) target_ = lastN;
    if (applied_ < *target_) return;
    state_ = ShardState::kLive;
    caughtUp_ = true;
}

bool ShardCore::takeCaughtUp()
{
    const bool caughtUp = caughtUp_;
    caughtUp_ = false;
    return caughtUp;
}

std::optional<ShardCore::Due> ShardCore::due(Instant now, bool isUploaded) const
{
    const bool idle = applied_ == checkpointed_ && !rebase_;
    // A command brings the first repeat forward, because a full broker cannot wait for it.
    const bool isUrgent = requested_ == CheckpointReason::kCommand && !repeated_;
    const bool repeats = newest_.value != 0 && state_ == ShardState::kLive
                         && (isUrgent || now - last_.start > (repeated_ ? kIdleAgain : kIdle));
    if (inFlight_ || (idle && !repeats)) return std::nullopt;
    if (now < pausedUntil_) return std::nullopt;
    if (!requested_ && now < nextDue()) return std::nullopt;
    Due due;
    due.reason = requested_.value_or(CheckpointReason::kInterval);
    // An empty delta replaces the previous one, so only new owners lengthen the chain.
    if (isUploaded && !needFull_ && newest_.value != 0 && chain_.deltas < 2 * kChainDeltasOfLarge)
        return Due{CheckpointKind::kDelta, chain_.emptyBase.value_or(newest_), due.reason, true};
    const bool full = needFull_ || (idle && repeated_) || newest_.value == 0 || hasLongChain();
    due.kind = full ? CheckpointKind::kFull : CheckpointKind::kDelta;
    due.base = full ? CheckpointId{} : newest_;
    return due;
}

Instant ShardCore::nextDue() const
{
    if (last_.unalignedLeft > 0) return last_.unalignedDue;
    const std::int64_t period = std::max<std::int64_t>(1, interval_.count());
    return {(last_.start.nanos / period + 1) * period};
}

void ShardCore::setInterval(Nanos interval, Instant now)
{
    if (interval == interval_) return;
    const double shareLeft = toSeconds(nextDue() - now) / toSeconds(std::max(interval_, Nanos{1}));
    const auto left = duration_cast<Nanos>(interval * std::max(shareLeft, 0.0));
    // A long interval follows the load, so the shares add up to a constant amount of replay.
    const bool followsLoad =
        std::min(interval, interval_) > kPromiseIntervalMax && 2 * interval > interval_;
    last_.unalignedDue =
        followsLoad ? now + left
                    : std::clamp(now + left, last_.start + interval / 2, last_.start + interval);
    last_.unalignedLeft = kUnalignedCheckpoints;
    interval_ = interval;
    last_.packDeadline = std::min(last_.packDeadline, last_.start + interval / 2);
}

bool ShardCore::hasLongChain() const
{
    // After long intervals, a few deltas can take much longer to load than the state itself. A
    // recovery target shortens the interval as loading takes longer, and the chain follows.
    constexpr double kSecondsPerOutdatedCopy = 75;
    const double copiesMax =
        1 + std::clamp(toSeconds(interval_) / kSecondsPerOutdatedCopy, 0.3, 2.0);
    if (interval_ > kPromiseIntervalMax && chain_.deltaBytes >= kLargeCheckpointBytes / 4
        && static_cast<double>(chain_.keys) > copiesMax * static_cast<double>(chain_.liveKeys))
        return true;
    if (chain_.deltas < kChainDeltas) return false;
    return chain_.fullBytes < kLargeCheckpointBytes || 2 * chain_.deltaBytes >= chain_.fullBytes
           || chain_.deltas >= kChainDeltasOfLarge;
}

void ShardCore::started(Instant now, CheckpointKind kind, bool isEmpty)
{
    FS_CHECK(!inFlight_);
    inFlight_ = true;
    repeated_ = applied_ == checkpointed_ && !rebase_;
    startedN_ = applied_;
    last_.start = now;
    last_.unalignedDue = now + interval_;
    if (last_.unalignedLeft > 0) --last_.unalignedLeft;
    last_.packDeadline = requested_ ? now : now + interval_ / 2;
    requested_.reset();
    isEmpty = isEmpty && kind == CheckpointKind::kDelta;
    if (!isEmpty || !chain_.emptyBase)
        chain_.deltas = kind == CheckpointKind::kFull ? 0 : chain_.deltas + 1;
    chain_.emptyBase = isEmpty ? std::optional(chain_.emptyBase.value_or(newest_)) : std::nullopt;
    if (kind == CheckpointKind::kFull) needFull_ = rebase_ = false;
}

void ShardCore::committed(CheckpointId id, std::uint64_t bytes, std::uint64_t keys,
                          std::uint64_t liveKeys)
{
    if (!inFlight_) return;
    inFlight_ = false;
    if (chain_.deltas == 0) chain_.fullBytes = bytes;
    chain_.deltaBytes = chain_.deltas == 0 ? 0 : chain_.deltaBytes + bytes;
    chain_.keys = chain_.deltas == 0 ? keys : chain_.keys + keys;
    chain_.liveKeys = liveKeys;
    checkpointed_ = startedN_;
    newest_ = id;
}

void ShardCore::rebase(Instant now)
{
    if (applied_ == 0 && newest_.value == 0 && !reshaped_) return;  // it has no state
    // Control says the same damage several times. It is new damage only when a checkpoint was tried
    // in between.
    if (!rebase_ && !inFlight_) {
        const bool again = pause_.count() > 0 && now - pausedUntil_ < kQuiet;
        pause_ = again ? std::min(pause_ * 2, kPauseMax) : kPauseMin;
        pausedUntil_ = now + pause_;
    }
    needFull_ = rebase_ = true;
    if (!requested_) requested_ = CheckpointReason::kDamage;
}

void ShardCore::failed()
{
    inFlight_ = false;
    needFull_ = true;
}

}  // namespace foreshard
