#include "engine/cluster/partition/log/unlogged_batches.h"

#include "engine/common/wire/codec.h"
#include "engine/storage/box/box_segments.h"
#include "engine/storage/box/stored_frame.h"

#include <set>

namespace foreshard::partition_log {
namespace {

Result<std::map<std::uint64_t, std::vector<FrameEntry>>> framesAfterBatch(
    const RestoreContext& context, std::uint64_t logged)
{
    const BoxSegments boxes(context.disk, context.data);
    FS_TRY(const std::vector<BoxSegments::Segment> segments, boxes.segments());
    std::map<std::uint64_t, std::vector<FrameEntry>> batches;
    std::set<BoxId> finished;
    for (auto segment = segments.rbegin(); segment != segments.rend(); ++segment) {
        if (finished.contains(segment->box)) continue;
        FS_TRY(const BoxSegments::Listing listing, boxes.list(*segment, /*trustIndex=*/false));
        for (const FrameEntry& frame : listing.frames) {
            if (frame.batch > logged)
                batches[frame.batch].push_back(frame);
            else
                finished.insert(segment->box);
        }
    }
    return batches;
}

Result<std::vector<SourceAid>> localSourceFiles(const RestoreContext& context)
{
    FS_TRY(const std::vector<std::string> names, context.disk.list(context.data.path()));
    std::vector<SourceAid> files;
    for (const std::string& name : names) {
        if (!SourceAid::isOne(name)) continue;
        FS_TRY(Bytes bytes, context.disk.readWhole(context.data.at(name)));
        files.push_back({name, std::move(bytes)});
    }
    return files;
}

}  // namespace

Result<std::vector<LoggedBatch>> readUnloggedBatches(const RestoreContext& context,
                                                     std::uint64_t logged)
{
    FS_TRY(const auto found, framesAfterBatch(context, logged));
    std::map<BoxId, OpenSegment> open;
    std::vector<LoggedBatch> batches;
    for (const auto& [number, entries] : found) {
        if (number != logged + batches.size() + 1 || entries.size() != entries.front().parts) break;
        Pieces& frames = batches.emplace_back().frames;
        frames.resize(entries.size());
        for (const FrameEntry& entry : entries) {
            const FramePlace& place = entry.place;
            const std::string path = segmentPath(context.data.box(place.box), place.segment);
            FS_TRY(const File* file, open[place.box].open(context.disk, path));
            FS_TRY(Bytes bytes, readStoredFrame(*file, place));
            frames.at(entry.part) = std::move(bytes);
        }
    }
    if (!batches.empty()) {
        FS_TRY(batches.back().files, localSourceFiles(context));
    }
    return batches;
}

}  // namespace foreshard::partition_log
