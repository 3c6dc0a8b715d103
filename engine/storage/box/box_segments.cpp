#include "engine/storage/box/box_segments.h"

#include "engine/common/wire/codec.h"
#include "engine/storage/box/indexed_segment.h"

#include <algorithm>
#include <charconv>
#include <set>

namespace foreshard {

Result<std::uint32_t> BoxSegments::count() const
{
    FS_TRY(const std::vector<std::string> names, disk_.list(data_.boxes()));
    std::uint32_t boxes = 0;
    for (const std::string& name : names) {
        std::uint32_t number = kBoxesMax;
        const char* const end = name.data() + name.size();
        if (std::from_chars(name.data(), end, number).ptr == end && number < kBoxesMax)
            boxes = std::max(boxes, number + 1);
    }
    return boxes;
}

Result<std::vector<BoxSegments::Segment>> BoxSegments::segments() const
{
    FS_TRY(const std::uint32_t boxes, count());
    std::vector<Segment> all;
    for (BoxId box; box.value < boxes; ++box.value) {
        FS_TRY(const auto files, listSegments(disk_, data_.box(box)));
        for (const SegmentFile& file : files)
            all.push_back({box, file, file.number != files.back().number});
    }
    return all;
}

Result<BoxSegments::Listing> BoxSegments::list(const Segment& segment, bool trustIndex) const
{
    const IndexedSegment indexed(disk_, data_.box(segment.box), segment.box, segment.file);
    if (trustIndex && segment.sealed) {
        if (const Result<SegmentIndex> index = indexed.read(); index.ok())
            return Listing{index->frames()};
    }
    Listing listing;
    const auto note = [&](JournalPosition at, BytesView envelope) {
        const Result<FrameHeader> header = decodeFrameHeader(envelope);
        listing.damaged = listing.damaged || !header.ok();
        if (header.ok())
            listing.frames.push_back(
                entryOf(*header, {segment.box, at.segment, at.position, envelope.size()}));
        return Status{};
    };
    const Result<DamageFound> found =
        findDamage(disk_, indexed.segmentFile(), segment.file.number, note, segment.file.proof);
    if (!found.ok() && !isLoss(found.error())) return found.error();
    if (!found.ok() || !found->places.empty() || (found->end.torn && segment.sealed))
        listing.damaged = true;
    return listing;
}

Status BoxSegments::truncateAfter(std::uint64_t batch) const
{
    FS_TRY(const std::vector<Segment> all, segments());
    std::set<BoxId> done;
    // Newest first, and each step durable: a crash leaves boxes that are only shorter.
    for (auto segment = all.rbegin(); segment != all.rend(); ++segment) {
        if (done.contains(segment->box)) continue;
        const std::string directory = data_.box(segment->box);
        const std::string path = segmentPath(directory, segment->file.number);
        FS_TRY(const Listing listing, batch == 0 ? Listing{} : list(*segment, true));
        std::uint64_t end = 0;
        for (const FrameEntry& frame : listing.frames)
            if (frame.batch <= batch) end = frame.place.position + frame.place.size;
        // The oldest file's number tells whether retention has been here.
        const bool oldest =
            std::next(segment) == all.rend() || std::next(segment)->box != segment->box;
        if (end == 0 && oldest && batch > 0 && !listing.damaged) end = kSegmentHeaderBytes;
        FS_TRY_STATUS(disk_.remove(indexPath(directory, segment->file.number)));
        if (end == 0) FS_TRY_STATUS(disk_.remove(path));
        FS_TRY_STATUS(disk_.syncDirectory(directory));
        if (end == 0) continue;
        // The marks after the last frame are removed too: they declare later batches durable.
        FS_TRY(const std::unique_ptr<File> file, disk_.open(path, OpenMode::kAppend));
        FS_TRY_STATUS(file->truncate(end));
        done.insert(segment->box);
    }
    return {};
}

}  // namespace foreshard
