#include "engine/cluster/replica/box_files.h"

#include <algorithm>
#include <set>

namespace foreshard::replica {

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
    FS_TRY_STATUS(truncateAfter(batch));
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
