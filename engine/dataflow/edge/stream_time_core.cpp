#include "engine/dataflow/edge/stream_time_core.h"

#include <algorithm>
#include <utility>

namespace foreshard {
namespace {

constexpr Nanos kQuiet = 50ms;  // without a record: none will bring the time soon
constexpr Nanos kTwiceAsMany = 250ms;
constexpr std::int64_t kDoublingsMax = 12;
constexpr std::uint64_t kTimersMin = 8;
constexpr std::uint64_t kTimersOfQuiet = 256;
constexpr std::uint64_t kTimersMax = 32'768;

}  // namespace

StreamTimeCore::StreamTimeCore(std::int64_t reachMs, const SourcePosition& position)
    : reachMs_(reachMs)
{
    if (!on()) return;
    latestMs_ = position.latestMs;
    nowMs_ = position.streamTimeMs;
}

void StreamTimeCore::assign(const RouteTable& routes)
{
    // Behind the end no split or merge brings a key that waits.
    if (!on() || (ended_ && settled())) return;
    std::map<ShardId, Shard> before = std::exchange(shards_, {});
    for (const ShardAssignment& owner : routes.shards) {
        if (owner.slots.empty()) continue;
        Shard& shard = shards_[owner.shard] = before[owner.shard];
        if (std::exchange(shard.slotsSince, owner.slotsSince) != owner.slotsSince) shard.forget();
    }
}

void StreamTimeCore::take(std::int64_t latestMs, std::int64_t streamMs)
{
    latestMs_ = std::max(latestMs_, latestMs);
    nowMs_ = std::max(nowMs_, streamMs);
}

void StreamTimeCore::end()
{
    if (std::exchange(ended_, true) || latestMs_ == kNoTime) return;
    nowMs_ = std::max(nowMs_, latestMs_ + reachMs_);
    for (auto& [id, shard] : shards_)
        shard.forget();
}

void StreamTimeCore::grant(FrameHeader& frame, Instant now)
{
    if (!on()) return;
    Shard& shard = shards_[frame.shard];
    if (shard.wakeMs > shard.toldMs)
        shard.behindSince.reset();
    else if (!shard.behindSince)
        shard.behindSince = now;
    const std::int64_t doublings = (now - shard.behindSince.value_or(now)) / kTwiceAsMany;
    // A record sets one timer at most, so a steady stream leaves no state waiting to be closed.
    const std::uint64_t least = frame.records == 0 ? kTimersOfQuiet : kTimersMin + frame.records;
    frame.timers = static_cast<std::uint32_t>(
        ended_ ? kTimersMax : std::min(kTimersMax, least << std::min(doublings, kDoublingsMax)));
    shard.sent = frame.n;
    shard.toldMs = frame.eventTimeMs;
    if (frame.records > 0) shard.recordsAt = now;
}

void StreamTimeCore::heard(const Applied& applied)
{
    const auto found = shards_.find(applied.shard);
    if (found == shards_.end()) return;
    Shard& shard = found->second;
    if (applied.n <= shard.heard || applied.n > shard.sent) return;
    shard.heard = applied.n;
    if (applied.n > shard.staleUpTo) shard.wakeMs = applied.wakeMs;
}

std::vector<ShardId> StreamTimeCore::waiting(Instant now, bool allApplied) const
{
    std::vector<ShardId> all;
    if (nowMs_ == kNoTime) return all;
    for (const auto& [id, shard] : shards_) {
        if (!ended_ && now - shard.recordsAt < kQuiet) continue;
        if (shard.heard == shard.sent ? shard.wakeMs <= nowMs_ : allApplied) all.push_back(id);
    }
    return all;
}

bool StreamTimeCore::settled() const
{
    return nowMs_ == kNoTime
           || std::all_of(shards_.begin(), shards_.end(), [this](const auto& one) {
                  return one.second.heard == one.second.sent && one.second.wakeMs > nowMs_;
              });
}

}  // namespace foreshard
