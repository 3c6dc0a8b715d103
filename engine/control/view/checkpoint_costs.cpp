#include "engine/control/view/checkpoint_costs.h"

#include "engine/common/model/checkpoint_chain.h"

#include <cmath>
#include <utility>

namespace foreshard {
namespace {

// Messages and the control log cost a node this much beside the packing.
constexpr double kCheckpointWorkMin = 200e-6;
// Of a checkpoint without keys.
constexpr double kEmptyCheckpointBytes = 130;
constexpr double kNewDeltaWeight = 0.25;
constexpr double kStoreTimeKept = 0.99;

}  // namespace

void CheckpointCosts::note(const CheckpointInfo& info)
{
    Shard& shard = shards_[info.shard];
    const std::uint64_t before = std::exchange(shard.recordsApplied, info.recordsApplied);
    const Size size{
        static_cast<double>(info.bytes), static_cast<double>(info.snapshotMicros) / 1e6,
        static_cast<double>(info.keys),
        static_cast<double>(info.recordsApplied - std::min(before, info.recordsApplied))};
    storeSeconds_ = kStoreTimeKept * storeSeconds_ + static_cast<double>(info.storeMicros) / 1e6;
    storeBytes_ = kStoreTimeKept * storeBytes_ + size.bytes;
    if (info.kind == CheckpointKind::kFull) {
        shard.full = size;
        return;
    }
    if (before == 0) return;
    Size mean = shard.delta.value_or(size);
    for (double Size::*const part : {&Size::bytes, &Size::work, &Size::keys, &Size::records})
        mean.*part = std::lerp(mean.*part, size.*part, kNewDeltaWeight);
    shard.delta = mean;
}

CheckpointCost CheckpointCosts::of(ShardId id) const
{
    const Shard* const shard = shards_.find(id);
    if (shard == nullptr) return {kCheckpointWorkMin, 0};
    const Size full = shard->full.value_or(Size{});
    const Size delta = shard->delta.value_or(Size{});
    const double fullShare = 1 / (1 + deltasPerChain(full.bytes, delta.bytes));
    return {
        std::max(std::lerp(delta.work, full.work, fullShare), kCheckpointWorkMin),
        std::lerp(delta.bytes, full.bytes, fullShare) * storeSeconds_ / std::max(storeBytes_, 1.0)};
}

Nanos CheckpointCosts::loadTime(ShardId id) const
{
    const Shard* const shard = shards_.find(id);
    const double seconds = shard == nullptr ? 0 : shard->full.value_or(Size{}).work;
    return Nanos{std::llround(seconds * 1e9)};
}

std::optional<double> CheckpointCosts::bytesPerSecond(ShardId id, double recordsPerSecond,
                                                      double intervalSeconds) const
{
    const Shard* const shard = shards_.find(id);
    if (shard == nullptr || !shard->delta || shard->delta->records <= 0) return std::nullopt;
    const Size& delta = *shard->delta;
    const double fullBytes = shard->full.value_or(delta).bytes;
    // A delta grows in proportion to its records if each has a key of its own. It grows more slowly
    // the more often keys repeat.
    const double elasticity = std::sqrt(std::min(delta.keys / delta.records, 1.0));
    const double records = std::max(recordsPerSecond * intervalSeconds, 1.0);
    const double fixed = std::min(kEmptyCheckpointBytes, delta.bytes);
    const double deltaBytes =
        fixed + (delta.bytes - fixed) * std::pow(records / delta.records, elasticity);
    const double bytes =
        std::lerp(deltaBytes, fullBytes, 1 / (1 + deltasPerChain(fullBytes, deltaBytes)));
    // A shard without new records is not checkpointed.
    return bytes * std::min(1 / intervalSeconds, recordsPerSecond);
}

}  // namespace foreshard
