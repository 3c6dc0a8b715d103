#include "engine/dataflow/delivery/delivery_core.h"

#include "engine/common/base/mutant.h"
#include "engine/common/model/addresses.h"

#include <algorithm>

namespace foreshard {

void DeliveryCore::assign(const ShardAssignment& owner)
{
    owners_[owner.shard] = {owner.node, owner.epoch};
    // The epoch is the fence: from here on the old owner gets nothing more.
    const auto it = subscriptions_.find(owner.shard);
    if (it != subscriptions_.end() && it->second.epoch < owner.epoch) subscriptions_.erase(it);
}

void DeliveryCore::keepOnly(const std::set<ShardId>& shards)
{
    // Both are in order: one walk, and no search for each of many thousands.
    const auto keepIn = [&shards](auto& byShard) {
        auto kept = shards.begin();
        for (auto one = byShard.begin(); one != byShard.end();) {
            while (kept != shards.end() && *kept < one->first)
                ++kept;
            const bool stays = kept != shards.end() && *kept == one->first;
            one = stays ? std::next(one) : byShard.erase(one);
        }
    };
    keepIn(owners_);
    keepIn(subscriptions_);
}

DeliveryCore::Answer DeliveryCore::judge(const Subscribe& subscribe, FrameNo lastAppended) const
{
    const auto owner = owners_.find(subscribe.shard);
    const bool current = owner != owners_.end() && owner->second.epoch == subscribe.epoch
                         && owner->second.node == subscribe.node;
    // The subscriber's epoch or the shard map here is out of date: the subscriber asks again.
    if (!current && !mutant(Mutant::kIgnoreEpoch)) return Answer::kIgnore;
    if (subscribe.fromN > lastAppended + 1) return Answer::kIgnore;
    const auto known = subscriptions_.find(subscribe.shard);
    if (known == subscriptions_.end() || known->second.epoch != subscribe.epoch)
        return Answer::kBegin;
    // An epoch belongs to one incarnation of a node. A node that was started again gets a new
    // epoch; it asks with the old one only because of a late Assign.
    if (known->second.incarnation != subscribe.incarnation) return Answer::kIgnore;
    // A late repeat may ask for frames that are confirmed and truncated by now: it begins nothing.
    return known->second.window.confirmed() + 1 >= subscribe.fromN ? Answer::kRepeat
                                                                   : Answer::kBegin;
}

void DeliveryCore::begin(const Subscribe& subscribe)
{
    subscriptions_.insert_or_assign(
        subscribe.shard,
        Subscription{nodeAddress(subscribe.node), subscribe.node, subscribe.incarnation,
                     subscribe.epoch,
                     SendWindow(subscribe.window, kPatience, subscribe.fromN - 1)});
}

std::optional<DeliveryCore::Next> DeliveryCore::next(ShardId shard, FrameNo lastDurable) const
{
    const auto it = subscriptions_.find(shard);
    if (it == subscriptions_.end()) return std::nullopt;
    const SendWindow& window = it->second.window;
    if (window.sentUpTo() >= lastDurable || !window.open()) return std::nullopt;
    return Next{window.sentUpTo() + 1, it->second.to};
}

void DeliveryCore::sent(ShardId shard, FrameNo n, std::uint64_t bytes, Instant now)
{
    subscriptions_.at(shard).window.sent(n, bytes, now);
}

bool DeliveryCore::isFromSubscriber(const Applied& applied) const
{
    const auto it = subscriptions_.find(applied.shard);
    return it != subscriptions_.end() && it->second.epoch == applied.epoch
           && it->second.node == applied.node;
}

bool DeliveryCore::confirm(ShardId shard, FrameNo upTo, FrameNo lastDurable, Instant now)
{
    const auto it = subscriptions_.find(shard);
    if (it == subscriptions_.end() || upTo > lastDurable) return false;
    return it->second.window.confirm(upTo, now);
}

std::vector<ShardId> DeliveryCore::goBackWhereSilent(Instant now)
{
    std::vector<ShardId> silent;
    for (auto& [shard, subscription] : subscriptions_) {
        if (subscription.window.goBackIfSilent(now)) silent.push_back(shard);
    }
    return silent;
}

bool DeliveryCore::allConfirmed(const LastDurable& lastDurable) const
{
    const auto confirmed = [&](const auto& owner) {
        const auto it = subscriptions_.find(owner.first);
        return it != subscriptions_.end()
               && it->second.window.confirmed() >= lastDurable(owner.first);
    };
    const auto known = owners_.find(behind_);
    if (known != owners_.end() && !confirmed(*known)) return false;
    const auto behind = std::find_if_not(owners_.begin(), owners_.end(), confirmed);
    if (behind != owners_.end()) behind_ = behind->first;
    return behind == owners_.end();
}

std::uint64_t DeliveryCore::bytesInFlightMost() const
{
    std::uint64_t most = 0;
    for (const auto& [shard, subscription] : subscriptions_)
        most = std::max(most, subscription.window.bytesInFlight());
    return most;
}

}  // namespace foreshard
