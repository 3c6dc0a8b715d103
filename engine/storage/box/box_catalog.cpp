#include "engine/storage/box/box_catalog.h"

#include <algorithm>
#include <deque>
#include <map>
#include <optional>

namespace foreshard {
namespace {

// Reads the selected segments of one box in order.
class BoxCursor {
public:
    void add(const CatalogSegment& segment) { waiting_.push_back(&segment); }

    std::uint64_t nextBatch() const
    {
        if (next_ != nullptr) return next_->batch;
        return waiting_.empty() ? UINT64_MAX : waiting_.front()->summary.firstBatch;
    }

    Status take(const BoxCatalog& catalog, std::uint64_t batch, std::vector<FrameEntry>& out)
    {
        for (; nextBatch() == batch; next_ = reader_->next()) {
            if (next_ != nullptr) {
                out.push_back(*next_);
                continue;
            }
            FS_TRY(frames_, catalog.framesOf(*waiting_.front()));
            waiting_.pop_front();
            reader_.emplace(*frames_);
        }
        return {};
    }

private:
    std::deque<const CatalogSegment*> waiting_;
    std::shared_ptr<const FrameList> frames_;
    std::optional<FrameList::Reader> reader_;
    const FrameEntry* next_ = nullptr;
};

}  // namespace

void CatalogSegment::setFrames(FrameList list)
{
    summary = summarize(list);
    frames = std::make_shared<const FrameList>(std::move(list));
}

BoxCatalog::Filter BoxCatalog::withBatches(std::uint64_t first, std::uint64_t last)
{
    return [=](const CatalogSegment& one) { return one.summary.overlapsBatches(first, last); };
}

BoxCatalog::Filter BoxCatalog::withOffsets(Offset from, Offset to)
{
    return [=](const CatalogSegment& one) { return one.summary.overlapsOffsets(from, to); };
}

BoxCatalog::Filter BoxCatalog::withFramesAfter(Floor floor)
{
    return [floor = std::move(floor)](const CatalogSegment& one) {
        return std::ranges::any_of(
            one.summary.runs, [&](const FrameRun& run) { return run.last > floor(run.shard); });
    };
}

Status BoxCatalog::dropBatchesAfter(std::uint64_t batch)
{
    for (CatalogSegment& segment : segments_) {
        if (segment.summary.lastBatch <= batch) continue;
        FS_TRY(const auto frames, framesOf(segment));
        FrameList kept;
        frames->forEach([&](const FrameEntry& frame) {
            if (frame.batch <= batch) kept.add(frame);
        });
        segment.setFrames(std::move(kept));
    }
    return {};
}

IndexedSegment BoxCatalog::filesOf(const CatalogSegment& segment) const
{
    return {*disk_, directory_ + "/" + std::to_string(segment.box.value), segment.box,
            segment.file};
}

Result<std::shared_ptr<const FrameList>> BoxCatalog::framesOf(const CatalogSegment& segment) const
{
    if (segment.frames) return segment.frames;
    Result<FrameList> frames = filesOf(segment).frames();
    if (frames.ok()) return std::make_shared<const FrameList>(std::move(*frames));
    if (!skipsDeleted_ || frames.error().code != Errc::kNotFound) return frames.error();
    return std::make_shared<const FrameList>();
}

std::uint64_t BoxCatalog::firstBatch() const
{
    std::uint64_t first = UINT64_MAX;
    for (const CatalogSegment& segment : segments_)
        first = std::min(first, segment.summary.firstBatch);
    return first;
}

std::uint64_t BoxCatalog::lastBatch() const
{
    std::uint64_t last = 0;
    for (const CatalogSegment& segment : segments_)
        last = std::max(last, segment.summary.lastBatch);
    return last;
}

Status BoxCatalog::forEachFrame(const Filter& filter,
                                const std::function<void(const FrameEntry&)>& visit) const
{
    for (const CatalogSegment& segment : segments_) {
        if (filter && !filter(segment)) continue;
        FS_TRY(const auto frames, framesOf(segment));
        frames->forEach(visit);
    }
    return {};
}

Status BoxCatalog::forEachBatch(const Filter& filter, const BatchVisitor& visit) const
{
    std::map<BoxId, BoxCursor> cursors;
    for (const CatalogSegment& segment : segments_)
        if (segment.summary.tally.frames > 0 && (!filter || filter(segment)))
            cursors[segment.box].add(segment);
    for (std::vector<FrameEntry> frames;; frames.clear()) {
        std::uint64_t batch = UINT64_MAX;
        for (const auto& [box, cursor] : cursors)
            batch = std::min(batch, cursor.nextBatch());
        if (batch == UINT64_MAX) return {};
        for (auto& [box, cursor] : cursors)
            FS_TRY_STATUS(cursor.take(*this, batch, frames));
        if (frames.empty()) continue;
        std::ranges::sort(frames, precedesInStream);
        FS_TRY(const bool more, visit(frames));
        if (!more) return {};
    }
}

Status BoxCatalog::forEachInOrder(const Filter& filter,
                                  const std::function<Status(const FrameEntry&)>& visit) const
{
    return forEachBatch(filter, [&visit](std::span<const FrameEntry> frames) -> Result<bool> {
        for (const FrameEntry& frame : frames)
            FS_TRY_STATUS(visit(frame));
        return true;
    });
}

Result<std::vector<FrameEntry>> BoxCatalog::collect(
    const Filter& filter, const std::function<bool(const FrameEntry&)>& wanted) const
{
    std::vector<FrameEntry> frames;
    FS_TRY_STATUS(forEachFrame(filter, [&](const FrameEntry& frame) {
        if (wanted(frame)) frames.push_back(frame);
    }));
    std::ranges::sort(frames, precedesInStream);
    return frames;
}

Result<std::vector<FrameEntry>> BoxCatalog::framesOfBatches(std::uint64_t first,
                                                            std::uint64_t last) const
{
    return collect(withBatches(first, last), [=](const FrameEntry& frame) {
        return frame.batch >= first && frame.batch <= last;
    });
}

Result<std::vector<FrameEntry>> BoxCatalog::framesAfter(const Floor& floor) const
{
    return collect(withFramesAfter(floor),
                   [&floor](const FrameEntry& frame) { return frame.n > floor(frame.shard); });
}

}  // namespace foreshard
