#include "engine/storage/box/frame_search.h"

#include "engine/storage/box/indexed_segment.h"

#include <algorithm>
#include <tuple>

namespace foreshard {

FrameSearch::FrameSearch(Disk& disk, const Boxes& boxes, ShardId shard, FrameNo from, FrameNo to)
    : disk_(disk), boxes_(boxes), shard_(shard), from_(from), to_(to)
{
    for (const auto& [id, box] : boxes)
        for (const auto& [segment, batch] : box.lastBatchOf)
            segments_.emplace_back(batch, id, segment);
    std::ranges::sort(segments_);
}

Status FrameSearch::step()
{
    FS_CHECK(!done());
    const auto keep = [this](const FrameEntry& frame) {
        if (frame.shard == shard_ && frame.n >= from_ && frame.n < to_) found_[frame.n] = frame;
    };
    const auto overlaps = [this](const FrameRun& run) {
        return run.shard == shard_ && run.last >= from_ && run.first < to_;
    };
    const auto [batch, id, segment] = segments_.back();
    segments_.pop_back();
    const Box& box = boxes_.at(id);
    const auto bytes = box.journal->segmentBytes().find(segment);
    if (bytes == box.journal->segmentBytes().end()) return {};  // retention has deleted it
    if (const auto recent = box.unindexed.find(segment); recent != box.unindexed.end()) {
        recent->second.forEach(keep);
        return {};
    }
    const IndexedSegment files(disk_, box.journal->directory(), id, {segment, bytes->second, {}});
    const Result<SegmentSummary> summary = files.readSummary();
    if (summary.ok() && std::ranges::none_of(summary->runs, overlaps)) return {};
    const Result<FrameList> frames = files.frames();
    if (frames.ok()) frames->forEach(keep);
    if (!frames.ok() && frames.error().code != Errc::kNotFound) return frames.error();
    return {};
}

Result<FoundFrames> findStoredFrames(Disk& disk, const Boxes& boxes, ShardId shard, FrameNo from,
                                     FrameNo to)
{
    FrameSearch search(disk, boxes, shard, from, to);
    while (!search.done())
        FS_TRY_STATUS(search.step());
    return search.take();
}

}  // namespace foreshard
