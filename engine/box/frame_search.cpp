#include "engine/box/frame_search.h"

#include "engine/box/indexed_segment.h"

#include <algorithm>
#include <tuple>

namespace foreshard {

Result<std::map<FrameNo, FrameEntry>> findStoredFrames(Disk& disk, const Boxes& boxes,
                                                       ShardId shard, FrameNo from, FrameNo to)
{
    std::vector<std::tuple<std::uint64_t, BoxId, std::uint64_t>> newestFirst;
    for (const auto& [id, box] : boxes)
        for (const auto& [segment, batch] : box.lastBatchOf)
            newestFirst.emplace_back(batch, id, segment);
    std::sort(newestFirst.rbegin(), newestFirst.rend());
    std::map<FrameNo, FrameEntry> found;
    const auto take = [&](const FrameEntry& frame) {
        if (frame.shard == shard && frame.n >= from && frame.n < to) found[frame.n] = frame;
    };
    const auto overlaps = [&](const FrameRun& run) {
        return run.shard == shard && run.last >= from && run.first < to;
    };
    for (const auto& [batch, id, segment] : newestFirst) {
        if (from + found.size() >= to) break;
        const Box& box = boxes.at(id);
        if (const auto recent = box.unindexed.find(segment); recent != box.unindexed.end()) {
            recent->second.forEach(take);
            continue;
        }
        const IndexedSegment files(disk, box.journal->directory(), id,
                                   {segment, box.journal->segmentBytes().at(segment), {}});
        const Result<SegmentSummary> summary = files.readSummary();
        if (summary.ok() && std::ranges::none_of(summary->runs, overlaps)) continue;
        const Result<FrameList> frames = files.frames();
        if (frames.ok()) frames->forEach(take);
        if (!frames.ok() && frames.error().code != Errc::kNotFound) return frames.error();
    }
    return found;
}

}  // namespace foreshard
