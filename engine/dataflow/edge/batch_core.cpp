#include "engine/dataflow/edge/batch_core.h"

#include "engine/common/model/status/hottest_key.h"
#include "engine/common/wire/record_codec.h"

#include <algorithm>
#include <array>
#include <set>
#include <utility>

namespace foreshard {

namespace {

constexpr std::uint32_t kHotPpmMin = 50'000;  // of its shard's load

}  // namespace

BatchCore::BatchCore(std::uint64_t frameBytes)
    : routing_{std::make_shared<Sharder>(), std::make_shared<const CostTable>(), frameBytes}
{
}

Status BatchCore::assign(const RouteTable& routes)
{
    // A table that only moves shards leaves the sharder, and so the blocks under way, valid.
    const auto sameSlots = [](const ShardAssignment& shard, const auto& known) {
        return shard.shard == known.first && shard.slots == known.second;
    };
    if (!routing_.slots || routes.routing != mode_
        || !std::ranges::equal(routes.shards, *routing_.slots, sameSlots)) {
        auto sharder = std::make_shared<Sharder>();
        FS_TRY_STATUS(sharder->assign(routes.shards, routes.routing));
        routing_.sharder = std::move(sharder);
        mode_ = routes.routing;
        const auto slots = std::make_shared<ShardSlots>();
        for (const ShardAssignment& owner : routes.shards)
            slots->emplace_back(owner.shard, owner.slots);
        routing_.slots = slots;
    }
    for (const ShardAssignment& owner : routes.shards) {
        Shard& shard = shardOf(owner.shard);
        shard.box = owner.box;
        shard.epoch = owner.epoch;
    }
    // Those that a merge has ended.
    std::set<ShardId> known;
    for (const ShardAssignment& owner : routes.shards)
        known.insert(known.end(), owner.shard);  // they come in order
    if (known.size() == shards_.size()) return {};
    for (auto shard = shards_.begin(); shard != shards_.end();) {
        const ShardId id = (shard++)->first;
        if (known.contains(id)) continue;
        if (id.value < byId_.size()) byId_[id.value] = nullptr;
        shards_.erase(id);
    }
    return {};
}

void BatchCore::know(ShardId shard) { shardOf(shard); }

BatchCore::Shard& BatchCore::shardOf(ShardId id)
{
    if (id.value < byId_.size() && byId_[id.value] != nullptr) return *byId_[id.value];
    Shard& shard = shards_.try_emplace(id, id).first->second;
    if (id.value >= kSlotCount) return shard;  // there are no more at a time; later ones may be
    if (byId_.size() <= id.value) byId_.resize(std::size_t{id.value} + 1);
    byId_[id.value] = &shard;
    return shard;
}

Routing BatchCore::routing(bool timed) const
{
    Routing routing = routing_;
    routing.timed = timed;
    return routing;
}

BatchCore::Cut BatchCore::take(CutBlock block, std::int64_t beforeMs)
{
    FS_CHECK(isCurrent(block));
    Cut out{std::move(block.frames), {}};
    out.nanos.reserve(out.frames.size());
    for (std::size_t i = 0; i < out.frames.size(); ++i) {
        BoxFrame& frame = out.frames[i];
        FrameHeader& header = frame.frame.header;
        Shard& shard = shardOf(header.shard);
        frame.box = shard.box;
        header.epoch = shard.epoch;
        header.eventTimeMs = std::max(header.eventTimeMs, beforeMs);
        frame.unsealed.setStreamTimeFloor(beforeMs);
        const FrameLoad& load = block.loads[i];
        shard.arrivals.add(load);
        out.nanos.push_back(load.nanos);
        if (header.records == 0) continue;  // a stage frame
        for (const std::uint32_t records : load.records)
            out.dataRecords += records;
    }
    count(block.samples);
    for (KeyName& key : block.keys) {
        Shard& shard = shardOf(key.shard);
        if (key.slot != shard.hotSlot || key.slot == shard.hotKeySlot) continue;
        shard.hotKey = std::move(key.text);
        shard.hotKeySlot = key.slot;
    }
    return out;
}

void BatchCore::count(const std::vector<SlotSample>& samples)
{
    for (const SlotSample& sample : samples)
        slots_.prefetch(sample.slot);
    for (const SlotSample& sample : samples) {
        Shard& shard = shardOf(sample.shard);
        shard.arrivals.noteSlot(slots_.add(sample.slot, sample.nanos, sample.records));
        if (sample.slot == shard.hotSlot && sample.slot != shard.hotKeySlot
            && !sample.key.empty()) {
            shard.hotKey = sample.key.substr(0, kHottestKeyBytesMax);
            shard.hotKeySlot = sample.slot;
        }
    }
}

BatchCore::Cut BatchCore::cutTime(const std::vector<ShardId>& shards,
                                  const SourcePosition& position)
{
    Cut out;
    for (const ShardId id : shards) {
        const Shard& shard = shardOf(id);
        BoxFrame& frame = out.frames.emplace_back();
        frame.box = shard.box;
        FrameHeader& header = frame.frame.header;
        header.shard = id;
        header.epoch = shard.epoch;
        header.firstOffset = header.lastOffset = position.nextOffset - 1;
        header.eventTimeMs = position.streamTimeMs;
    }
    out.nanos.resize(shards.size());
    return out;
}

std::vector<EdgeShardReport> BatchCore::closeTick(Nanos span)
{
    slots_.endTick(routing_.sharder->owners());
    std::vector<EdgeShardReport> reports;
    reports.reserve(shards_.size());
    for (auto& [id, shard] : shards_) {
        EdgeShardReport report;
        report.tick = shard.arrivals.closeTick(span);
        report.recordsIn = shard.arrivals.records();
        report.middleSlot = slots_.middleOf(id);
        report.hottestSlotPpm = slots_.hottestOf(id);
        shard.hotSlot = slots_.hottestSlotOf(id);
        if (shard.hotSlot == shard.hotKeySlot && report.hottestSlotPpm >= kHotPpmMin) {
            report.hottestKey = shard.hotKey;
            report.hottestSlot = shard.hotSlot;
        }
        reports.push_back(report);
    }
    return reports;
}

void stampFrames(std::vector<BoxFrame>& frames, const BoxCore& boxes, const BatchStamp& stamp)
{
    std::map<ShardId, FrameNo> newest;
    // A cursor may be longer than most frames. Only the one that a start reads has it: the last of
    // the highest shard.
    SourcePosition withoutCursor = stamp.sourceAfter;
    withoutCursor.cursor.clear();
    withoutCursor.stageProgress.clear();
    FrameHeader* highest = nullptr;
    for (BoxFrame& frame : frames) {
        FrameHeader& header = frame.frame.header;
        const auto last = newest.try_emplace(header.shard, boxes.lastAppended(header.shard)).first;
        header.n = ++last->second;
        header.sourceAfter = withoutCursor;
        if (highest == nullptr || header.shard >= highest->shard) highest = &header;
        header.wallMs = stamp.wallMs;
        if (header.dueAt != Instant{}) continue;  // a stage frame has that of its rows
        const auto before = static_cast<std::int64_t>(header.firstOffset - stamp.firstOffset);
        header.dueAt = stamp.due.first + stamp.due.every * before;
    }
    if (highest != nullptr) highest->sourceAfter = stamp.sourceAfter;
}

}  // namespace foreshard
