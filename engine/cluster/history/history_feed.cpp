#include "engine/cluster/history/history_feed.h"

#include "engine/cluster/partition/coordinator/cluster_numbers.h"

#include <algorithm>

namespace foreshard {
namespace {

constexpr std::size_t kShardSamplesPerSecond = 256;
constexpr std::size_t kSampleSecondsMax = 3;  // well below Outage::kSilenceMs
constexpr Nanos kStatusJitter = 100ms;

bool spend(double& budget)
{
    if (budget < 1) return false;
    budget -= 1;
    return true;
}

// The forecast of an idle shard keeps drifting by a few ppm.
auto essenceOf(const ShardSnapshot& one)
{
    constexpr Ppm kLoadStep = kOneNode / 200;
    return std::tuple(one.id, one.node, one.state, one.intervalMs, one.loadClass, one.recordsIn,
                      one.recordsApplied, one.bufferedRecords, one.recordsPerSecond > 0,
                      one.actual / kLoadStep, one.predicted / kLoadStep);
}

}  // namespace

Nanos samplePeriod(std::size_t shards)
{
    return 1s * static_cast<int>(std::min(shards / kShardSamplesPerSecond + 1, kSampleSecondsMax));
}

HistoryFeed::HistoryFeed(Options options) : options_(options) { refill(kBurstSeconds); }

void HistoryFeed::refill(double seconds)
{
    const double rate = kRoutinePerSecond / options_.partitions;
    for (double* budget : {&checkpointsLeft_, &decisionsLeft_})
        *budget = std::min(*budget + rate * seconds, rate * kBurstSeconds);
}

void HistoryFeed::add(HistoryEntry entry)
{
    if (waitingCount_ >= kWaitingMax) return;
    // Routine entries leave room for the others.
    const bool hasRoom = waitingCount_ < kWaitingMax / 2;
    const std::uint32_t partition = options_.partition;
    if (auto* const checkpoint = std::get_if<CheckpointInfo>(&entry)) {
        const bool isRoutine = checkpoint->reason == CheckpointReason::kInterval
                               || checkpoint->reason == CheckpointReason::kOutputs;
        if (isRoutine && !(hasRoom && spend(checkpointsLeft_))) return;
        checkpoint->shard = shardInCluster(partition, checkpoint->shard);
        waiting_.lists.checkpoints.push_back(std::move(*checkpoint));
    } else if (auto* const recovery = std::get_if<RecoverySnapshot>(&entry)) {
        recovery->shard = shardInCluster(partition, recovery->shard);
        waiting_.lists.recoveries.push_back(*recovery);
    } else if (auto* const move = std::get_if<MoveSnapshot>(&entry)) {
        move->shard = shardInCluster(partition, move->shard);
        move->plan.value = numberInCluster(partition, move->plan.value);
        move->committedAt = numberInCluster(partition, move->committedAt);
        waiting_.lists.moves.push_back(*move);
    } else {
        // The worker's summary has the other events.
        auto& event = std::get<HistoryEvent>(entry);
        if (event.code != EventCode::kIntervalChosen || !event.shard) return;
        if (!hasRoom || !spend(decisionsLeft_)) return;
        event.shard = shardInCluster(partition, *event.shard);
        event.text = textInCluster(partition, event.text);
        waiting_.decisions.push_back(std::move(event));
    }
    ++waitingCount_;
}

void HistoryFeed::heard(const FeedReceipt& receipt)
{
    if (receipt.number == 0) isAsked_ = true;
    if (receipt.worker == sent_.worker && receipt.number == sent_.number) isConfirmed_ = true;
}

std::vector<ShardSnapshot> HistoryFeed::samplesOf(const ClusterSnapshot& engine) const
{
    std::vector<ShardSnapshot> shards = engine.shards;
    if (const std::size_t share = kShardsMax / options_.partitions; shards.size() > share) {
        std::ranges::stable_sort(shards, std::greater<>(), &ShardSnapshot::actual);
        shards.resize(share);
        std::ranges::sort(shards, {}, &ShardSnapshot::id);
    }
    for (ShardSnapshot& shard : shards) {
        shard.id = shardInCluster(options_.partition, shard.id);
        const auto drop = [](auto&... unused) { (unused.clear(), ...); };
        drop(shard.slots, shard.ahead, shard.intervalReason, shard.restorable,
             shard.lastCheckpoint.file);
    }
    return shards;
}

std::optional<Bytes> HistoryFeed::next(Instant now, const ClusterSnapshot& engine)
{
    // An owner exits without notice at the end of a move.
    const bool isUrgent = isAsked_ || (isConfirmed_ && !waiting_.lists.moves.empty());
    const Nanos since = now - sampledAt_.value_or(now);
    if (!isUrgent
        && since + kStatusJitter < samplePeriod(engine.shards.size() * options_.partitions))
        return std::nullopt;
    sampledAt_ = now;
    refill(toSeconds(since));
    std::vector<ShardSnapshot> shards = samplesOf(engine);
    if (!std::exchange(isAsked_, false) && isConfirmed_ && waitingCount_ == 0
        && std::ranges::equal(shards, sent_.lists.shards, {}, essenceOf, essenceOf))
        return std::nullopt;
    if (std::exchange(isConfirmed_, false)) {
        waiting_.worker = options_.worker;
        waiting_.number = sent_.number + 1;
        sent_ = std::exchange(waiting_, {});
        waitingCount_ = 0;
    }
    sent_.lists.shards = std::move(shards);
    return encodeHistoryValue(sent_);
}

}  // namespace foreshard
