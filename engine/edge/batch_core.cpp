#include "engine/edge/batch_core.h"

#include "engine/model/hottest_key.h"
#include "engine/model/key_hash.h"

#include <algorithm>
#include <array>
#include <set>
#include <utility>

namespace foreshard {

namespace {

constexpr std::uint32_t kHotPpmMin = 50'000;  // of its shard's load
constexpr std::size_t kRecordsAhead = 8;

}  // namespace

Status BatchCore::assign(const RouteTable& routes)
{
    FS_TRY_STATUS(sharder_.assign(routes.shards, routes.routing));
    for (const ShardAssignment& owner : routes.shards) {
        Shard& shard = shardOf(owner.shard);
        shard.box = owner.box;
        shard.epoch = owner.epoch;
    }
    // Those that a merge has ended. Between two batches no shard has a frame begun.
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

BatchCore::Cut BatchCore::cut(const std::vector<RecordView>& records)
{
    Cut out;
    // The tables by slot are too large for the nearest cache: their rows are asked for ahead.
    std::array<std::uint64_t, kRecordsAhead> hashes{};
    for (std::size_t i = 0; i < records.size() + kRecordsAhead; ++i) {
        std::uint64_t& hash = hashes[i % kRecordsAhead];
        if (i >= kRecordsAhead) add(records[i - kRecordsAhead], hash, out);
        if (i >= records.size()) continue;
        hash = keyHash(records[i].key);
        sharder_.prefetch(slotOfHash(hash));
        slots_.prefetch(slotOfHash(hash));
    }
    std::sort(begun_.begin(), begun_.end());
    for (const auto& [id, shard] : begun_)
        if (shard->packer.count() > 0) cutFrame(id, *shard, out);
    begun_.clear();
    return out;
}

BatchCore::Cut BatchCore::cutTime(const std::vector<ShardId>& shards,
                                  const SourcePosition& position)
{
    Cut out;
    for (const ShardId id : shards) {
        Shard& shard = shardOf(id);
        shard.firstOffset = shard.lastOffset = position.nextOffset - 1;
        shard.streamTimeMs = position.streamTimeMs;
        cutFrame(id, shard, out);
    }
    return out;
}

void BatchCore::add(const RecordView& record, std::uint64_t hash, Cut& out)
{
    const bool data = record.kind == RecordKind::kData;
    const CostTable::Cost cost =
        data ? costs_.of(recordClassOf(record.type, record.raw.size())) : CostTable::Cost{};
    const ShardId id = sharder_.shardOf(record, hash, cost.bucket);
    Shard& shard = shardOf(id);
    if (shard.packer.count() == 0) {
        shard.firstOffset = record.offset;
        begun_.emplace_back(id, &shard);
    }
    shard.lastOffset = record.offset;
    shard.streamTimeMs = record.streamTimeMs;
    shard.packer.add(record);
    shard.indexed.offsets.push_back(record.offset);
    if (data || !record.key.empty()) shard.indexed.keyHashes.push_back(hash);
    if (data) {
        ++out.dataRecords;
        shard.nanos += static_cast<double>(cost.nanos);
        const std::uint32_t slot = slotOfHash(hash);
        shard.arrivals.add(record, cost, slots_.add(slot, cost.nanos));
        if (slot == shard.hotSlot && slot != shard.hotKeySlot) {
            shard.hotKey = record.key.substr(0, kHottestKeyBytesMax);
            shard.hotKeySlot = slot;
        }
    }
    if (shard.packer.bytes() >= frameBytes_) cutFrame(id, shard, out);
}

void BatchCore::cutFrame(ShardId id, Shard& shard, Cut& out) const
{
    BoxFrame cut;
    cut.box = shard.box;
    FrameHeader& header = cut.frame.header;
    header.shard = id;
    header.epoch = shard.epoch;
    header.firstOffset = shard.firstOffset;
    header.lastOffset = shard.lastOffset;
    header.records = shard.packer.count();
    header.eventTimeMs = shard.streamTimeMs;
    cut.frame.records = shard.packer.take();
    // Reserve: the next frame will hold about as many records.
    IndexedRecords next;
    next.offsets.reserve(shard.indexed.offsets.size());
    next.keyHashes.reserve(shard.indexed.keyHashes.size());
    cut.indexed = std::exchange(shard.indexed, std::move(next));
    out.frames.push_back(std::move(cut));
    out.nanos.push_back(std::exchange(shard.nanos, 0));
}

std::vector<EdgeShardReport> BatchCore::closeTick(Nanos span)
{
    slots_.endTick(sharder_.owners());
    std::vector<EdgeShardReport> reports;
    reports.reserve(shards_.size());
    for (auto& [id, shard] : shards_) {
        EdgeShardReport report;
        report.tick = shard.arrivals.closeTick(span);
        report.recordsIn = shard.arrivals.records();
        report.middleSlot = slots_.middleOf(id);
        report.hottestSlotPpm = slots_.hottestOf(id);
        shard.hotSlot = slots_.hottestSlotOf(id);
        if (shard.hotSlot == shard.hotKeySlot && report.hottestSlotPpm >= kHotPpmMin)
            report.hottestKey = shard.hotKey;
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
    FrameHeader* highest = nullptr;
    for (BoxFrame& frame : frames) {
        FrameHeader& header = frame.frame.header;
        const auto last = newest.try_emplace(header.shard, boxes.lastAppended(header.shard)).first;
        header.n = ++last->second;
        header.sourceAfter = withoutCursor;
        if (highest == nullptr || header.shard >= highest->shard) highest = &header;
        header.wallMs = stamp.wallMs;
        const auto before = static_cast<std::int64_t>(header.firstOffset - stamp.firstOffset);
        header.dueAt = stamp.due.first + stamp.due.every * before;
    }
    if (highest != nullptr) highest->sourceAfter = stamp.sourceAfter;
}

}  // namespace foreshard
