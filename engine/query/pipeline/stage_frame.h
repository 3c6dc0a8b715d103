#pragma once
// The payload of every frame of a stage's shard; FORMAT.md gives the bytes. A frame of time is a
// stage frame without rows. In the frame's header, `records` is 0, both offsets are that of the
// stream's newest record, and `eventTimeMs` is the stage's watermark after the frame.
#include "engine/common/wire/stage_mark.h"
#include "engine/query/pipeline/batch_codec.h"
#include "engine/query/pipeline/plan.h"

#include <array>

namespace foreshard::sql {

inline constexpr std::size_t kStageFrameRowsMax = 65'536;

// The columns that a worker adds to an input when it pre-aggregates: operators/partial_groups.h.
inline constexpr std::array kPreaggregateTypes = {TypeKind::kText, TypeKind::kBigint,
                                                  TypeKind::kText};

struct StageFrame {
    // One for each of Stage::inputs, with slots. Only rows of a source that have a time column and
    // the event clock carry stream times. These count from the start of their block.
    std::vector<RowBatch> inputs;
    std::int64_t streamTimeMs = kNoTime;  // before the block: the floor of the rows' stream times
    std::int64_t watermarkMs = kNoTime;   // of the stage, before the frame
    Failures failures = {};               // a frame has either these or rows
};

bool takesPreaggregatedRows(const Stage& stage);
// Replaces `out` and reuses its memory; its texts point into `payload`. kCorrupt.
Status decodeStageFrame(BytesView payload, const Stage& stage, StageFrame& out);
Bytes encodeStageFrame(const StageFrame& frame);
// Both times are kNoTime.
Bytes encodeFailureFrame(std::span<const Failure> failures);

// Measures first, so that the rows are copied only once.
class StageFrameEncoder {
public:
    // Takes the rows of each input, which must outlive write(). Returns the size, a multiple of 8.
    std::size_t prepare(std::span<const RowBatch> inputs, std::span<const RowList> rows);
    // Both times are kNoTime: the edge sets them through UnsealedFrame.
    void write(char* to) const;
    // As in BatchEncoder.
    template <class Visit>
    void forEachText(Visit visit) const
    {
        std::size_t at = kStageHeadBytes;
        for (const Part& part : std::span(parts_).first(used_)) {
            part.encoder.forEachText(at + sizeof part.input, visit);
            at += sizeof part.input + part.bytes;
        }
    }

private:
    struct Part {
        std::uint32_t input = 0;
        std::size_t bytes = 0;
        BatchEncoder encoder = {};
    };

    std::vector<Part> parts_;
    std::uint32_t used_ = 0;  // of parts_
    std::uint32_t rows_ = 0;
    std::size_t bytes_ = 0;
};

}  // namespace foreshard::sql
