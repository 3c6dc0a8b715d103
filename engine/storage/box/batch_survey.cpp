#include "engine/storage/box/batch_survey.h"

#include "engine/storage/box/whole_batches.h"

#include <algorithm>

namespace foreshard {

Result<std::uint64_t> lastUntornBatch(const BoxCatalog& catalog)
{
    const std::uint64_t last = catalog.lastBatch();
    FS_TRY(const auto newest,
           catalog.framesOfBatches(last - std::min(last, kBatchesInFlightMax), last));
    WholeBatches batches;
    for (const FrameEntry& frame : newest)
        batches.saw(frame.batch, frame.parts);
    return batches.last();
}

Result<std::uint64_t> firstIncompleteBatch(const BoxCatalog& catalog, std::uint64_t first,
                                           std::uint64_t last)
{
    if (first > last) return 0;
    BatchTally tally;
    for (const CatalogSegment& segment : catalog.segments()) {
        const SegmentSummary& summary = segment.summary;
        if (summary.firstBatch >= first && summary.lastBatch <= last) {
            tally.add(summary.tally);
        } else if (summary.overlapsBatches(first, last)) {
            FS_TRY(const auto frames, catalog.framesOf(segment));
            frames->forEach([&](const FrameEntry& frame) {
                if (frame.batch >= first && frame.batch <= last) tally.add(frame);
            });
        }
    }
    if (tally.batches == last - first + 1 && tally.frames == tally.declaredFrames) return 0;
    std::uint64_t next = first;
    const auto advance = [&](std::span<const FrameEntry> frames) {
        if (frames.front().batch == next && isCompleteBatch(frames)) ++next;
        return frames.front().batch < next;
    };
    FS_TRY_STATUS(catalog.forEachBatch(BoxCatalog::withBatches(first, last), advance));
    return next > last ? 0 : next;
}

Result<std::uint64_t> startOfCompleteBatches(const BoxCatalog& catalog, std::uint64_t end)
{
    std::uint64_t start = 0;
    std::uint64_t next = 0;
    const auto extend = [&](std::span<const FrameEntry> frames) {
        const std::uint64_t batch = frames.front().batch;
        if (batch >= end || !isCompleteBatch(frames)) return batch < end;
        if (batch != next) start = batch;
        next = batch + 1;
        return true;
    };
    FS_TRY_STATUS(catalog.forEachBatch(BoxCatalog::withBatches(0, end - 1), extend));
    return next == end ? start : end;
}

std::map<BoxId, std::uint64_t> lastBatchByBox(const BoxCatalog& catalog)
{
    std::map<BoxId, std::uint64_t> last;
    for (const CatalogSegment& segment : catalog.segments())
        last[segment.box] = std::max(last[segment.box], segment.summary.lastBatch);
    return last;
}

}  // namespace foreshard
