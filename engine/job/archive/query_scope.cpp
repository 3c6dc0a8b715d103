#include "engine/job/archive/query_scope.h"

#include "engine/query/state/keyed_state.h"
#include "engine/storage/control_log/unsettled.h"

namespace foreshard {

ShardGroups independentShards(const ControlState& known, const std::optional<Bytes>& key)
{
    if (known.assignment.routing != RoutingMode::kKeyed || !unsettledShards(known).empty())
        return {};
    std::map<std::uint32_t, std::set<ShardId>> byFirstSlot;
    const auto& shards = known.assignment.shards;
    for (const auto& [id, shard] : shards) {
        if (shard.slots.empty()) return {};
        std::set<ShardId>& group = byFirstSlot[shard.slots.front().first];
        group.insert(id);
        if (shards.at(*group.begin()).slots != shard.slots) return {};
    }
    ShardGroups groups;
    std::uint32_t covered = 0;
    for (auto& [first, group] : byFirstSlot) {
        const std::vector<SlotRange>& slots = shards.at(*group.begin()).slots;
        covered += countOf(slots);
        if (!key || inSlots(slots)(*key)) groups.push_back(std::move(group));
    }
    if (covered != kSlotCount) return {};  // groups overlap
    return groups;
}

Result<std::vector<FrameEntry>> framesToReplay(const Archive& archive, const ManifestCore& manifest,
                                               Offset to, const std::set<ShardId>& shards)
{
    std::map<ShardId, FrameNo> saved;
    const auto floor = [&](ShardId shard) -> FrameNo {
        if (shard == kNoShard || (!shards.empty() && !shards.contains(shard))) return UINT64_MAX;
        const auto [entry, isNew] = saved.try_emplace(shard);
        if (!isNew) return entry->second;
        for (const CheckpointInfo& info : manifest.of(shard))
            if (info.offset <= to && info.state != CheckpointState::kInvalidated)
                entry->second = info.n;
        return entry->second;
    };
    std::vector<FrameEntry> frames;
    std::map<ShardId, std::pair<FrameEntry, FrameEntry>> later;
    const auto take = [&](const FrameEntry& frame) {
        if (frame.n <= floor(frame.shard)) return;
        if (beginsBefore(frame, to)) return frames.push_back(frame);
        auto& [first, last] = later.try_emplace(frame.shard, frame, frame).first->second;
        if (frame.n < first.n) first = frame;
        if (frame.n > last.n) last = frame;
    };
    FS_TRY_STATUS(archive.catalog().forEachFrame(BoxCatalog::withFramesAfter(floor), take));
    for (const auto& [shard, ends] : later) {
        frames.push_back(ends.first);
        if (ends.second.n != ends.first.n) frames.push_back(ends.second);
    }
    std::ranges::sort(frames, precedesInStream);
    return frames;
}

Result<std::vector<FrameEntry>> lastBatchBefore(const BoxCatalog& catalog, Offset to)
{
    std::uint64_t batch = 0;
    for (const CatalogSegment& segment : catalog.segments())
        if (segment.summary.endOffset <= to) batch = std::max(batch, segment.summary.lastBatch);
    const auto straddles = [to](const CatalogSegment& segment) {
        return segment.summary.firstOffset < to && segment.summary.endOffset > to;
    };
    FS_TRY_STATUS(catalog.forEachFrame(straddles, [&](const FrameEntry& frame) {
        if (beginsBefore(frame, to)) batch = std::max(batch, frame.batch);
    }));
    return catalog.framesOfBatches(batch, batch);
}

}  // namespace foreshard
