#include "engine/replica/box_files.h"

#include "engine/box/indexed_segment.h"
#include "engine/wire/codec.h"

#include <algorithm>
#include <charconv>
#include <set>

namespace foreshard::replica {
namespace {

bool isLoss(const Error& error)
{
    return error.code == Errc::kNotFound || error.code == Errc::kCorrupt;
}

}  // namespace

Result<std::uint32_t> BoxFiles::count() const
{
    FS_TRY(const std::vector<std::string> names, context_.disk.list(context_.data.boxes()));
    std::uint32_t boxes = 0;
    for (const std::string& name : names) {
        std::uint32_t number = kBoxesMax;
        const char* const end = name.data() + name.size();
        if (std::from_chars(name.data(), end, number).ptr == end && number < kBoxesMax)
            boxes = std::max(boxes, number + 1);
    }
    return boxes;
}

Result<std::vector<BoxFiles::Segment>> BoxFiles::segments() const
{
    FS_TRY(const std::uint32_t boxes, count());
    std::vector<Segment> all;
    for (BoxId box; box.value < boxes; ++box.value) {
        FS_TRY(const auto files, listSegments(context_.disk, context_.data.box(box)));
        for (const SegmentFile& file : files)
            all.push_back({box, file, file.number != files.back().number});
    }
    return all;
}

Result<BoxFiles::Listing> BoxFiles::list(const Segment& segment, bool trustIndex) const
{
    const IndexedSegment indexed(context_.disk, context_.data.box(segment.box), segment.box,
                                 segment.file);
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
    const Result<DamageFound> found = findDamage(context_.disk, indexed.segmentFile(),
                                                 segment.file.number, note, segment.file.proof);
    if (!found.ok() && !isLoss(found.error())) return found.error();
    if (!found.ok() || !found->places.empty() || (found->end.torn && segment.sealed))
        listing.damaged = true;
    return listing;
}

void BoxFiles::findLoaded(std::uint64_t batch, std::map<std::uint32_t, FrameEntry>& parts) const
{
    for (const auto& [box, frames] : loaded_) {
        auto frame = std::ranges::lower_bound(frames, batch, {}, &FrameEntry::batch);
        for (; frame != frames.end() && frame->batch == batch; ++frame)
            parts[frame->part] = *frame;
    }
}

// Of each box the first segment that reaches the batch: a batch has all its frames in that one.
Status BoxFiles::load(std::uint64_t batch)
{
    FS_TRY(const std::vector<Segment> all, segments());
    std::set<BoxId> done;
    for (const auto& [box, frames] : loaded_)
        if (!frames.empty() && frames.front().batch <= batch && batch <= frames.back().batch)
            done.insert(box);
    for (const Segment& segment : all) {
        const Key key{segment.box, segment.file.number};
        const auto known = lastBatchOf_.find(key);
        if (done.contains(segment.box) || (known != lastBatchOf_.end() && known->second < batch))
            continue;
        FS_TRY(Listing listing, list(segment, true));
        const std::uint64_t last = listing.frames.empty() ? 0 : listing.frames.back().batch;
        if (segment.sealed) lastBatchOf_[key] = last;
        if (last < batch) continue;
        loaded_[segment.box] = std::move(listing.frames);
        done.insert(segment.box);
    }
    return {};
}

Result<std::optional<WholeBatch>> BoxFiles::read(std::uint64_t batch)
{
    std::map<std::uint32_t, FrameEntry> parts;
    const auto complete = [&] {
        findLoaded(batch, parts);
        return !parts.empty() && parts.size() == parts.begin()->second.parts;
    };
    if (!complete()) FS_TRY_STATUS(load(batch));
    if (!complete()) return std::optional<WholeBatch>();
    WholeBatch whole;
    for (const auto& [part, frame] : parts) {
        const FramePlace& place = frame.place;
        const Result<const File*> file =
            reading_.open(context_.disk, segmentPath(context_.data.box(place.box), place.segment));
        Result<Bytes> sealed = file.ok() ? (*file)->read(place.position, place.size) : file.error();
        if (!sealed.ok() && !isLoss(sealed.error())) return sealed.error();
        if (!sealed.ok() || !whole.add(batch, parts.size(), place.box, std::move(*sealed)))
            return std::optional<WholeBatch>();
    }
    return std::optional<WholeBatch>(std::move(whole));
}

Result<BoxFiles::Survey> BoxFiles::survey(std::uint64_t wholeFrom) const
{
    FS_TRY(const std::vector<Segment> all, segments());
    Survey survey{UINT64_MAX, 0};
    std::map<std::uint64_t, std::uint32_t> missing;
    std::uint64_t before = 0;  // the newest batch in the box's earlier segments
    for (std::size_t i = 0; i < all.size(); ++i) {
        const bool sameBox = i > 0 && all[i - 1].box == all[i].box;
        if (!sameBox) before = 0;
        FS_TRY(const Listing listing, list(all[i], false));
        if (listing.damaged || (sameBox && all[i - 1].file.number + 1 != all[i].file.number))
            survey.soundUpTo = std::min(survey.soundUpTo, before);
        for (const FrameEntry& frame : listing.frames) {
            --missing.try_emplace(frame.batch, frame.parts).first->second;
            before = frame.batch;
        }
        survey.newest = std::max(survey.newest, before);
    }
    std::uint64_t next = wholeFrom;
    for (auto it = missing.find(next); it != missing.end() && it->first == next && it->second == 0;
         ++it)
        ++next;
    survey.soundUpTo = next == wholeFrom ? 0 : std::min(survey.soundUpTo, next - 1);
    return survey;
}

Status BoxFiles::cutBehind(std::uint64_t batch)
{
    Disk& disk = context_.disk;
    FS_TRY(const std::vector<Segment> all, segments());
    std::set<BoxId> done;
    // Newest first, and each step durable: a crash leaves boxes that are only shorter.
    for (auto segment = all.rbegin(); segment != all.rend(); ++segment) {
        if (done.contains(segment->box)) continue;
        const std::string directory = context_.data.box(segment->box);
        const std::string path = segmentPath(directory, segment->file.number);
        FS_TRY(const Listing listing, batch == 0 ? Listing{} : list(*segment, true));
        std::uint64_t end = 0;
        for (const FrameEntry& frame : listing.frames)
            if (frame.batch <= batch) end = frame.place.position + frame.place.size;
        // The oldest file's number tells whether retention has been here.
        const bool oldest =
            std::next(segment) == all.rend() || std::next(segment)->box != segment->box;
        if (end == 0 && oldest && batch > 0 && !listing.damaged) end = kSegmentHeaderBytes;
        FS_TRY_STATUS(disk.remove(indexPath(directory, segment->file.number)));
        if (end == 0) FS_TRY_STATUS(disk.remove(path));
        FS_TRY_STATUS(disk.syncDirectory(directory));
        if (end == 0) continue;
        // The marks behind the last frame go, too: they call later batches durable.
        FS_TRY(const std::unique_ptr<File> file, disk.open(path, OpenMode::kAppend));
        FS_TRY_STATUS(file->truncate(end));
        done.insert(segment->box);
    }
    loaded_.clear();
    lastBatchOf_.clear();
    reading_.close();
    return {};
}

Status BoxFiles::beginWith(const std::vector<SealedFrame>& frames, Random& random)
{
    FS_TRY_STATUS(cutBehind(0));
    std::set<BoxId> boxes;
    for (const SealedFrame& frame : frames)
        boxes.insert(frame.box);
    for (const BoxId box : boxes) {
        const std::string directory = context_.data.box(box);
        const SegmentHeader header{journalName(directory), 2, random.next()};
        FS_TRY_STATUS(context_.disk.createDirectories(directory));
        FS_TRY_STATUS(context_.disk.writeWhole(segmentPath(directory, header.segment),
                                               encodeSegmentHeader(header)));
    }
    return {};
}

}  // namespace foreshard::replica
