#include "engine/job/edit/box_copy.h"

#include "engine/common/wire/codec.h"
#include "engine/common/wire/column_frame.h"
#include "engine/common/wire/stage_mark.h"
#include "engine/job/edit/table_order.h"
#include "engine/query/pipeline/stage_frame.h"
#include "engine/storage/box/whole_batches.h"

#include <algorithm>

namespace foreshard {
namespace {

// A copy cannot refer to the texts of its source records, and is compressed instead.
Bytes sealCopiedFrame(const Frame& frame)
{
    constexpr std::size_t kCompressedBytesMin = 4096;
    const Bytes& records = frame.records;
    if (records.size() < kCompressedBytesMin) return encodeFrame(frame);
    UnsealedFrame unsealed(records.size(), [&](char* to) { records.copy(to, records.size()); });
    return unsealed.compress() ? unsealed.sealCompressed(frame.header)
                               : unsealed.seal(frame.header);
}

// Tells readers that retention has deleted the stream up to here: cluster/partition/log/FORMAT.md.
Frame placeholderLike(FrameHeader header)
{
    header.shard = kNoShard;
    header.records = 0;
    header.firstOffset = header.lastOffset = std::max<Offset>(header.sourceAfter.nextOffset, 1) - 1;
    return {std::move(header), sql::encodeStageFrame({})};
}

}  // namespace

// A stream that has lost its beginning starts with batch 2, in segment 2.
BoxCopy::BoxCopy(Disk& disk, Random& random, const Archive& archive, const DataDirectory& to)
    : archive_(archive),
      batch_(archive.firstBatch() > 1 ? 1 : 0),
      writer_(disk, random, to.box(BoxId{0}), batch_ + 1)
{
}

Status BoxCopy::append(std::vector<Frame> frames, const SourcePosition& after)
{
    if (frames.empty()) return {};
    std::ranges::stable_sort(frames, {}, [](const Frame& one) { return one.header.shard; });
    SourcePosition brief = after;
    brief.cursor.clear();
    brief.stageProgress.clear();
    ++batch_;
    Bytes sealed;
    for (std::uint32_t part = 0; part < frames.size(); ++part) {
        FrameHeader& header = frames[part].header;
        header.batch = batch_;
        header.part = part;
        header.parts = static_cast<std::uint32_t>(frames.size());
        header.sourceAfter = part + 1 == header.parts ? after : brief;
        if (header.shard == kNoShard) header.n = batch_;
        sealed += sealCopiedFrame(frames[part]);
    }
    FS_TRY_STATUS(writer_.append(sealed));
    return {};
}

Result<SourcePosition> BoxCopy::copy(const JobEdit& edit, const std::set<ShardId>& kept,
                                     const Bytes& progress)
{
    TableOrder tables(edit);
    SourcePosition position;
    // Readers take a gap among the newest batches for a torn write.
    std::uint64_t padding = batch_ > 0 ? kBatchesKept : 0;
    const auto copyBatch = [&](std::span<const FrameEntry> entries) -> Result<bool> {
        std::vector<Frame> frames;
        for (const FrameEntry& entry : entries) {
            FS_TRY(frames.emplace_back(), archive_.read(entry));
        }
        FS_TRY(position, tables.renumber(frames));
        position.stageProgress = progress;
        const Frame placeholder = placeholderLike(frames.front().header);
        const bool isWhole = entries.front().batch >= archive_.firstBatch();
        if (isWhole && entries.size() != entries.front().parts)
            return Error{Errc::kGap, "the buffer boxes are damaged: see `foreshard verify`"};
        for (; padding > 0; --padding)
            FS_TRY_STATUS(append({placeholder}, position));
        std::erase_if(frames, [&kept](const Frame& one) {
            return !kept.contains(one.header.shard) || isExpiredStageFrame(one.records);
        });
        if (!isWhole) frames.push_back(placeholder);
        FS_TRY_STATUS(append(std::move(frames), position));
        return true;
    };
    FS_TRY_STATUS(archive_.catalog().forEachBatch({}, copyBatch));
    return position;
}

}  // namespace foreshard
