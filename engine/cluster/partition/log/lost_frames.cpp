#include "engine/cluster/partition/log/lost_frames.h"

#include "engine/cluster/partition/log/fenced_log.h"
#include "engine/common/wire/codec.h"
#include "engine/common/wire/record_codec.h"
#include "engine/query/pipeline/stage_frame.h"

#include <algorithm>
#include <set>
#include <span>

namespace foreshard::partition_log {
namespace {

constexpr Offset kLostSpanMax = 1U << 26U;

// A header has only the count, the first and the last of its frame's offsets. Giving the lowest
// free offsets to the frame that ends first finds a valid division whenever there is one.
Result<std::vector<std::set<Offset>>> divideOffsets(std::span<const FrameHeader> headers)
{
    std::vector<std::set<Offset>> offsets(headers.size());
    std::map<Offset, std::size_t> byEnd;
    std::set<Offset> taken;
    for (std::size_t i = 0; i < headers.size(); ++i) {
        const FrameHeader& header = headers[i];
        if (header.records == 0) continue;
        if (header.lastOffset - header.firstOffset > kLostSpanMax) return invalid("a cut");
        offsets[i] = {header.firstOffset, header.lastOffset};
        taken.insert(offsets[i].begin(), offsets[i].end());
        byEnd[header.lastOffset] = i;
    }
    for (const auto& [last, i] : byEnd) {
        const std::size_t count = headers[i].records;
        for (Offset at = headers[i].firstOffset; at < last && offsets[i].size() < count; ++at)
            if (taken.insert(at).second) offsets[i].insert(at);
        if (offsets[i].size() != count) return invalid("a cut");
    }
    return offsets;
}

}  // namespace

Result<Pieces> lostFrames(const LoggedBatch& batch)
{
    const auto headers = std::span(batch.headers).first(batch.cutFrames());
    FS_TRY(const auto offsets, divideOffsets(headers));
    RecordView record;
    record.kind = RecordKind::kRejected;
    record.reason = RejectReason::kLostInput;
    record.raw = "the broker deleted this batch before a checkpoint covered it\n";
    Pieces frames;
    for (std::size_t i = 0; i < headers.size(); ++i) {
        RecordPacker packer;
        for (const Offset offset : offsets[i]) {
            record.offset = offset;
            packer.add(record);
        }
        // The frames of a cut that have no records are stage frames.
        const Frame frame{headers[i],
                          offsets[i].empty() ? sql::encodeStageFrame({}) : packer.take()};
        frames.emplace_back(encodeFrame(frame));
    }
    return frames;
}

}  // namespace foreshard::partition_log
