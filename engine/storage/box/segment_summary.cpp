#include "engine/storage/box/segment_summary.h"

#include "engine/common/wire/codec.h"
#include "engine/common/wire/envelope.h"
#include "engine/common/wire/varint.h"

#include <algorithm>
#include <array>
#include <unordered_map>

namespace foreshard {
namespace {

constexpr auto kSummaryType = static_cast<std::uint16_t>(WireType::kSegmentSummary);
constexpr std::uint64_t kSummaryVersion = 1;

auto totalsOf(SegmentSummary& of)
{
    return std::array{
        &of.tally.frames,         &of.frameBytes,          &of.firstBatch,  &of.lastBatch,
        &of.lastBatchWithRecords, &of.firstOffset,         &of.beginOffset, &of.endOffset,
        &of.tally.batches,        &of.tally.declaredFrames};
}

}  // namespace

void BatchTally::add(const FrameEntry& frame)
{
    add(frame.part == 0 ? BatchTally{1, 1, frame.parts} : BatchTally{1, 0, 0});
}

void BatchTally::add(const BatchTally& other)
{
    frames += other.frames;
    batches += other.batches;
    declaredFrames += other.declaredFrames;
}

SegmentSummary summarize(const FrameList& frames)
{
    SegmentSummary summary;
    std::vector<FrameRun>& runs = summary.runs;
    std::unordered_map<std::uint32_t, std::size_t> newestRun;  // by shard
    frames.forEach([&](const FrameEntry& frame) {
        summary.tally.add(frame);
        summary.frameBytes += frame.place.size;
        summary.firstBatch = std::min(summary.firstBatch, frame.batch);
        summary.lastBatch = std::max(summary.lastBatch, frame.batch);
        if (frame.records > 0) summary.lastBatchWithRecords = frame.batch;
        summary.firstOffset = std::min(summary.firstOffset, frame.firstOffset);
        summary.beginOffset = std::min(summary.beginOffset, beginOffsetOf(frame));
        summary.endOffset = std::max(summary.endOffset, frame.lastOffset + 1);
        std::size_t& run = newestRun.try_emplace(frame.shard.value, runs.size()).first->second;
        if (run == runs.size() || runs[run].last + 1 != frame.n || runs[run].epoch != frame.epoch) {
            run = runs.size();
            runs.push_back({frame.shard, frame.epoch, frame.n});
        }
        runs[run].last = frame.n;
        runs[run].records += frame.records;
    });
    return summary;
}

Bytes encodeSummary(SegmentSummary summary, std::uint64_t segmentBytes)
{
    Bytes payload;
    appendVarint(payload, kSummaryVersion);
    appendVarint(payload, segmentBytes);
    for (const std::uint64_t* total : totalsOf(summary))
        appendVarint(payload, *total);
    appendVarint(payload, summary.runs.size());
    for (const FrameRun& run : summary.runs)
        for (const std::uint64_t number :
             {std::uint64_t{run.shard.value}, run.epoch.value, run.first, run.last, run.records})
            appendVarint(payload, number);
    return seal(kSummaryType, payload);
}

Result<SegmentSummary> decodeSummary(BytesView envelope, std::uint64_t segmentBytes)
{
    FS_TRY(const EnvelopeView opened, openEnvelope(envelope));
    NumberReader reader(opened.payload);
    const bool matches = opened.type == kSummaryType && takeVarint(reader) == kSummaryVersion
                         && takeVarint(reader) == segmentBytes;
    SegmentSummary summary;
    for (std::uint64_t* total : totalsOf(summary))
        *total = takeVarint(reader);
    for (std::uint64_t left = takeVarint(reader); left > 0 && reader.ok(); --left) {
        FrameRun& run = summary.runs.emplace_back();
        run.shard.value = static_cast<std::uint32_t>(takeVarint(reader));
        for (std::uint64_t* number : {&run.epoch.value, &run.first, &run.last, &run.records})
            *number = takeVarint(reader);
    }
    summary.runs.shrink_to_fit();
    if (matches && reader.ok()) return summary;
    return Error{Errc::kCorrupt, "the summary in the index does not match its segment"};
}

}  // namespace foreshard
