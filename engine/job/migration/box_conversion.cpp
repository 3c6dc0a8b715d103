#include "engine/job/migration/box_conversion.h"

#include "engine/common/base/crash_point.h"
#include "engine/common/base/crc32c.h"
#include "engine/common/model/rows/key_hash.h"
#include "engine/common/wire/codec.h"
#include "engine/job/migration/segment_writer.h"

#include <algorithm>
#include <deque>
#include <span>
#include <utility>

namespace foreshard {
namespace {

constexpr std::size_t kFrameBytes = 64U << 10U;  // of records, after which a frame is cut

using FramesByShard = std::map<ShardId, std::vector<Frame>>;

struct RoutedRecord {
    Format1Record record;
    ShardId shard;
};

class BoxConverter {
public:
    BoxConverter(Disk& disk, Random& random, const Format1Directory& old,
                 const DataDirectory& target)
        : disk_(disk), old_(old), owners_(old.assignment)
    {
        result_.deadLetters = old.deadLetters;
        const auto addBox = [&](BoxId box) {
            writers_.try_emplace(box, disk, random, target.box(box), old.trimmed() ? 2 : 1);
        };
        for (std::uint32_t node = 0; node < old.assignment.nodes; ++node)
            addBox(BoxId{node});
        for (const auto& [id, shard] : old.assignment.shards) {
            addBox(shard.box);
            result_.shards[id] = {};
        }
    }

    // No shard of a trimmed directory may start at frame 1: a replay from there would lack the
    // records that retention has removed.
    void continueNumbers(const std::map<ShardId, FrameNo>& oldLastFrames,
                         std::span<const Format1Frame> kept)
    {
        for (auto& [id, shard] : result_.shards)
            shard.lastFrame = oldLastFrames.at(id) + 1;
        for (const Format1Frame& frame : kept) {
            FrameNo& last = result_.shards.at(frame.shard).lastFrame;
            last = std::min(last, frame.n);
        }
    }

    Status convertBatch(std::span<const Format1Frame> entries)
    {
        FS_CHECK(!entries.empty());
        std::deque<Frame> oldFrames;
        std::vector<RoutedRecord> records;
        for (const Format1Frame& entry : entries) {
            FS_TRY(oldFrames.emplace_back(),
                   readFormat1Frame(disk_, old_.path, entry, open_[entry.box]));
            FS_TRY(const std::vector<Format1Record> unpacked, format1Records(oldFrames.back()));
            for (const Format1Record& record : unpacked)
                records.push_back({record, owners_.ownerOf(record.isData ? record.key : BytesView{},
                                                           entry.shard)});
        }
        std::ranges::sort(records, {}, [](const RoutedRecord& one) { return one.record.offset; });
        const FrameHeader& batch = oldFrames.front().header;
        const bool startsTrimmed = old_.trimmed() && batch.batch == old_.firstBatch;
        if (startsTrimmed)
            result_.begin = result_.end = batch.sourceAfter.nextOffset - records.size();
        FramesByShard frames;
        for (const RoutedRecord& one : records)
            FS_TRY_STATUS(addRecord(frames[one.shard], one));
        // A sink ignores frame numbers that it has seen, so no shard may fall behind its old ones.
        for (const Format1Frame& entry : entries)
            addEmptyFrames(frames, entry.shard, entry.n);
        // Readers take the start of a trimmed stream from every box.
        if (startsTrimmed) {
            for (const auto& [id, shard] : result_.shards)
                addEmptyFrames(frames, id, shard.lastFrame + 1);
        }
        return writeBatch(batch, frames);
    }

    Result<ConvertedBoxes> finish()
    {
        for (auto& [box, writer] : writers_) {
            FS_TRY_STATUS(writer.finish(old_.frames.empty() ? 0 : old_.frames.back().batch));
            crashPoint("migration.box.written");
        }
        return std::move(result_);
    }

private:
    void addEmptyFrames(FramesByShard& frames, ShardId shard, FrameNo upTo) const
    {
        std::vector<Frame>& own = frames[shard];
        while (result_.shards.at(shard).lastFrame + own.size() < upTo)
            own.emplace_back();
    }

    Status addRecord(std::vector<Frame>& frames, const RoutedRecord& routed)
    {
        const Format1Record& record = routed.record;
        if (record.offset != result_.end)
            return Error{Errc::kGap, "offset " + std::to_string(result_.end) + " is not in "
                                         + old_.path.boxes()
                                         + ": restore the data directory from a backup"};
        ++result_.end;
        if (frames.empty() || frames.back().records.size() >= kFrameBytes) frames.emplace_back();
        Frame& frame = frames.back();
        result_.crc = crc32c(record.raw, result_.crc);
        if (const auto letter = result_.deadLetters.find(record.offset);
            letter != result_.deadLetters.end()) {
            RecordPlace& place = letter->second.place;
            place.shard = routed.shard;
            place.n = result_.shards.at(routed.shard).lastFrame + frames.size();
            place.index = frame.header.records;
        }
        if (frame.header.records++ == 0) frame.header.firstOffset = record.offset;
        frame.header.lastOffset = record.offset;
        frame.records += record.packed;
        return {};
    }

    Status writeBatch(const FrameHeader& batch, FramesByShard& frames)
    {
        result_.lastWallMs = batch.wallMs;
        std::uint32_t parts = 0;
        for (const auto& [id, own] : frames)
            parts += static_cast<std::uint32_t>(own.size());
        std::uint32_t part = 0;
        for (auto& [id, own] : frames) {
            for (Frame& frame : own) {
                frame.header.shard = id;
                frame.header.part = part++;
                frame.header.parts = parts;
                FS_TRY_STATUS(writeFrame(batch, frame));
            }
        }
        return {};
    }

    Status writeFrame(const FrameHeader& batch, Frame& frame)
    {
        FrameHeader& header = frame.header;
        const ShardAssignment& owner = old_.assignment.shards.at(header.shard);
        ConvertedBoxes::ShardEnd& end = result_.shards.at(header.shard);
        header.epoch = owner.epoch;
        header.n = ++end.lastFrame;
        header.batch = batch.batch;
        if (header.records == 0) header.firstOffset = header.lastOffset = result_.end - 1;
        header.sourceAfter.byte = batch.sourceAfter.byte;
        header.sourceAfter.line = batch.sourceAfter.line;
        header.sourceAfter.nextOffset = batch.sourceAfter.nextOffset;
        header.wallMs = batch.wallMs;
        header.dueAt = batch.dueAt;
        end.offset = header.lastOffset + 1;
        FS_TRY_STATUS(writers_.at(owner.box).append(encodeFrame(frame)));
        return {};
    }

    Disk& disk_;
    const Format1Directory& old_;
    KeyOwners owners_;
    std::map<BoxId, OpenSegment> open_;
    std::map<BoxId, SegmentWriter> writers_;
    ConvertedBoxes result_;
};

}  // namespace

KeyOwners::KeyOwners(const AssignmentState& assignment)
{
    if (assignment.routing == RoutingMode::kClass) return;
    bySlot_.assign(kSlotCount, ShardId{0});
    for (const auto& [id, shard] : assignment.shards)
        for (const SlotRange& range : shard.slots)
            for (std::uint32_t slot = range.first; slot < std::min(range.last, kSlotCount); ++slot)
                bySlot_[slot] = id;
}

ShardId KeyOwners::ownerOf(BytesView key, ShardId oldShard) const
{
    return bySlot_.empty() ? oldShard : bySlot_[slotOfHash(keyHash(key))];
}

Result<ConvertedBoxes> convertBoxes(Disk& disk, Random& random, const Format1Directory& old,
                                    const std::map<ShardId, FrameNo>& oldLastFrames,
                                    const DataDirectory& target)
{
    auto next = std::ranges::lower_bound(old.frames, old.firstBatch, {}, &Format1Frame::batch);
    BoxConverter converter(disk, random, old, target);
    if (old.trimmed()) converter.continueNumbers(oldLastFrames, {next, old.frames.end()});
    while (next != old.frames.end()) {
        const auto end =
            std::ranges::upper_bound(next, old.frames.end(), next->batch, {}, &Format1Frame::batch);
        FS_TRY_STATUS(converter.convertBatch({next, end}));
        next = end;
    }
    return converter.finish();
}

}  // namespace foreshard
