#include "engine/dataflow/edge/delivery.h"

#include "engine/common/base/crash_point.h"
#include "engine/common/model/addresses.h"
#include "engine/common/wire/codec.h"

#include <optional>
#include <set>
#include <utility>

namespace foreshard {

Delivery::Delivery(Env& env, BoxStore& boxes, BacklogCore& backlog, Fail fail)
    : env_(env), boxes_(boxes), backlog_(backlog), fail_(std::move(fail))
{
}

void Delivery::assign(const RouteTable& routes)
{
    std::set<ShardId> known;
    for (const ShardAssignment& owner : routes.shards) {
        core_.assign(owner);
        followers_.assign(owner);
        known.insert(known.end(), owner.shard);  // they come in order
    }
    core_.keepOnly(known);
    followers_.keepOnly(known);
}

void Delivery::onSubscribe(const Subscribe& subscribe, bool isHeld)
{
    if (subscribe.follows) return onFollower(subscribe);
    const ShardId shard = subscribe.shard;
    const DeliveryCore::Answer answer = core_.judge(subscribe, boxes_.core().lastAppended(shard));
    if (answer == DeliveryCore::Answer::kIgnore) return;
    crashPoint("subscribe.received");
    if (answer == DeliveryCore::Answer::kBegin) {
        if (const Status status = retainAgain(subscribe); !status.ok())
            return fail_(status.error());
        // The frames before `fromN` are applied, even when every Applied for them was lost.
        backlog_.settle(boxes_.core(), shard, subscribe.fromN - 1);
        if (restored_.erase(shard) > 0)
            backlog_.beginReplay(boxes_.core(), shard, subscribe.fromN - 1);
        core_.begin(subscribe);
    }
    if (isHeld) return deliver(shard);
    env_.network.send("edge", nodeAddress(subscribe.node),
                      encode(Subscribed{{shard, subscribe.epoch},
                                        boxes_.core().lastDurable(shard),
                                        boxes_.core().lastAppended(shard)}));
    deliver(shard);
}

void Delivery::onFollower(const Subscribe& subscribe)
{
    const ShardId shard = subscribe.shard;
    const BoxCore& boxes = boxes_.core();
    if (!core_.isCurrent(subscribe) || subscribe.fromN < boxes.firstRetained(shard)) return;
    // It takes itself for a follower, and is the owner by now: it would be served twice, and what
    // it confirms as the owner would be taken for the follower's.
    if (core_.judge(subscribe, boxes.lastAppended(shard)) != DeliveryCore::Answer::kIgnore) return;
    const std::pair who(subscribe.node, subscribe.incarnation);
    if (std::exchange(followedBy_[shard], who) != who) followers_.end(shard);
    ShardAssignment follower;
    follower.shard = shard;
    follower.node = subscribe.node;
    follower.epoch = subscribe.epoch;
    followers_.assign(follower);
    const DeliveryCore::Answer answer = followers_.judge(subscribe, boxes.lastAppended(shard));
    if (answer == DeliveryCore::Answer::kIgnore) return;
    if (answer == DeliveryCore::Answer::kBegin) followers_.begin(subscribe);
    env_.network.send(
        "edge", nodeAddress(subscribe.node),
        encode(Subscribed{
            {shard, subscribe.epoch}, boxes.lastDurable(shard), boxes.lastAppended(shard)}));
    deliver(shard, followers_);
}

Status Delivery::retainAgain(const Subscribe& subscribe)
{
    const ShardId shard = subscribe.shard;
    fences_.raise(shard, subscribe.fence);
    const FrameNo begin = boxes_.core().firstRetained(shard);
    if (subscribe.fromN >= begin) return {};
    // The subscriber restores an older checkpoint than those that the box was truncated behind.
    // Retention may still have the frames.
    FS_TRY(const BoxStore::Missing missing, boxes_.retainFrom(shard, subscribe.fromN, false));
    if (missing.first == 0) return {};
    return Error{Errc::kGap, nameOf(shard) + " needs its frames from "
                                 + std::to_string(subscribe.fromN)
                                 + " on, but the buffer box begins at " + std::to_string(begin)
                                 + ": the checkpoint that covered the earlier frames is "
                                   "missing: restore the data directory from a backup"};
}

void Delivery::onApplied(const Applied& applied)
{
    const ShardId shard = applied.shard;
    const FrameNo lastDurable = boxes_.core().lastDurable(shard);
    if (followers_.isFromSubscriber(applied)) {
        if (followers_.confirm(shard, applied.n, lastDurable, env_.strand.now()))
            deliver(shard, followers_);
        return;
    }
    if (!core_.isFromSubscriber(applied)) return;
    crashPoint("applied.received");
    if (!core_.confirm(shard, applied.n, lastDurable, env_.strand.now())) return;
    backlog_.settle(boxes_.core(), shard, applied.n);
    boxes_.cache().applied(shard, applied.n);
    deliver(shard);
}

void Delivery::onRetain(const Retain& retain)
{
    const ShardId shard = retain.shard;
    if (fences_.judgeRetain(shard, retain.fence) != FenceGate::Retaining::kNew)
        return answerRetain(retain, FoundFrames{});
    if (searches_.contains(shard)) return;  // control repeats its request
    searches_.try_emplace(shard, retain,
                          FrameSearch(env_.disk, boxes_.boxes(), shard, retain.fromN,
                                      boxes_.core().firstRetained(shard)));
    continueSearch(shard);
}

void Delivery::continueSearch(ShardId shard)
{
    auto& [retain, search] = searches_.at(shard);
    const Status status = search.done() ? Status{} : search.step();
    if (status.ok() && !search.done())
        return env_.strand.post(lifetime_.guard([this, shard] { continueSearch(shard); }));
    answerRetain(retain, status.ok() ? Result<FoundFrames>(search.take()) : status.error());
    searches_.erase(shard);
}

void Delivery::answerRetain(const Retain& retain, Result<FoundFrames> found)
{
    const FenceGate::Retaining judged = fences_.judgeRetain(retain.shard, retain.fence);
    if (judged == FenceGate::Retaining::kLate) return;
    Retained retained;
    retained.shard = retain.shard;
    retained.fence = retain.fence;
    retained.lastN = boxes_.core().lastDurable(retain.shard);
    if (judged == FenceGate::Retaining::kNew) {
        const Result<BoxStore::Missing> missing =
            found.ok()
                ? boxes_.retainFrom(retain.shard, retain.fromN, retain.dryRun, std::move(*found))
                : found.error();
        if (missing.ok()) {
            retained.missingFirst = missing->first;
            retained.missingLast = missing->last;
            if (missing->first == 0 && !retain.dryRun) {
                fences_.noteRetained(retain.shard, retain.fence);
                restored_.insert(retain.shard);
            }
        } else {
            retained.failure = missing.error();
        }
    }
    env_.network.send("edge", "control", encode(retained));
}

void Delivery::onTruncate(const Truncate& truncate)
{
    const ShardId shard = truncate.shard;
    // Sent before the fence was raised: the frames that it would free are needed again.
    if (!fences_.letsTruncate(shard, truncate.fence)) return;
    const FrameNo last = boxes_.core().lastAppended(shard);
    if (truncate.n > last || truncate.savedN > last) return;  // no such frame
    // Frames that a checkpoint contains are applied, even when their Applied was lost. They count
    // as confirmed, so that none is read from the box any more.
    const FrameNo lastDurable = boxes_.core().lastDurable(shard);
    const bool news = core_.confirm(shard, truncate.n, lastDurable, env_.strand.now());
    crashPoint("box.truncate.before");
    backlog_.settle(boxes_.core(), shard, truncate.n);  // also while nobody has subscribed
    boxes_.truncate(shard, truncate.n);
    crashPoint("box.truncate.after");
    boxes_.saved(shard, truncate.savedN);
    if (news) deliver(shard);
}

void Delivery::deliver(const std::vector<ShardId>& shards)
{
    // Who comes first finds its node asleep and its state out of the caches. Each in its turn, or
    // the first shards would always seem to cost more than the others.
    const std::size_t first = shards.empty() ? 0 : ++turns_ % shards.size();
    for (std::size_t i = 0; i < shards.size(); ++i)
        deliver(shards[(first + i) % shards.size()]);
}

void Delivery::deliver(ShardId shard)
{
    deliver(shard, core_);
    deliver(shard, followers_);
}

void Delivery::holdBack(const std::vector<ShardId>& shards, Instant until)
{
    for (const ShardId shard : shards)
        held_[shard] = until;
}

bool Delivery::isHeldBack(ShardId shard)
{
    const auto held = held_.find(shard);
    if (held == held_.end()) return false;
    if (env_.strand.now() < held->second) return true;
    held_.erase(held);
    return false;
}

void Delivery::deliver(ShardId shard, DeliveryCore& to)
{
    if (!held_.empty() && isHeldBack(shard)) return;
    const FrameNo last = boxes_.core().lastDurable(shard);
    while (const std::optional<DeliveryCore::Next> next = to.next(shard, last)) {
        const FrameEntry* frame = boxes_.core().find(shard, next->n);
        // The box does not wait for a follower, which begins again with a newer checkpoint.
        if (frame == nullptr && &to == &followers_) return to.end(shard);
        FS_CHECK(frame != nullptr);
        Result<SharedBytes> sealed = boxes_.read(*frame);
        if (!sealed.ok())
            return fail_(sealed.error().during("replay shard " + std::to_string(shard.value)));
        to.sent(shard, next->n, sealed->size(), env_.strand.now());
        crashPoint("frame.send");
        env_.network.send("edge", next->to, std::move(*sealed));
    }
}

void Delivery::serveSilentAgain(Instant now)
{
    for (const ShardId shard : core_.goBackWhereSilent(now))
        deliver(shard, core_);
    for (const ShardId shard : followers_.goBackWhereSilent(now))
        deliver(shard, followers_);
}

bool Delivery::allConfirmed() const
{
    return core_.allConfirmed([this](ShardId shard) { return boxes_.core().lastDurable(shard); });
}

}  // namespace foreshard
