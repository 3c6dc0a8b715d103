#pragma once
// Tells a stage frame (pipeline/stage_frame.h) from a frame of records, without the job's plan. To
// decodeRecords() and RecordUnpacker, a stage frame is a columnar frame without records.
#include "engine/common/wire/little_endian.h"

namespace foreshard {

inline constexpr std::uint64_t kStageMagic = 0xFF00'3347'5453'5346;  // "FSSTG3", 00, FF
inline constexpr std::size_t kStageHeadBytes = 16;                   // magic, rows, inputs
inline constexpr std::size_t kStageTailBytes = 16;                   // watermark, stream time
inline constexpr std::uint32_t kExpiredInputs = UINT32_MAX - 1;      // box/expired_rows.h
inline constexpr std::uint32_t kFailureInput = UINT32_MAX;           // in place of an input's index

// These take Frame::records.
inline bool isStageFrame(BytesView payload)
{
    return payload.size() >= kStageHeadBytes + kStageTailBytes
           && loadNumber<std::uint64_t>(payload.data()) == kStageMagic;
}

inline bool isExpiredStageFrame(BytesView payload)
{
    constexpr std::size_t kInputsAt = kStageHeadBytes - sizeof kExpiredInputs;
    return isStageFrame(payload)
           && loadNumber<std::uint32_t>(payload.data() + kInputsAt) == kExpiredInputs;
}

// Such a frame has failures instead of rows.
inline bool isFailureFrame(BytesView payload)
{
    return isStageFrame(payload) && payload.size() > kStageHeadBytes + kStageTailBytes
           && loadNumber<std::uint32_t>(payload.data() + kStageHeadBytes) == kFailureInput;
}

// Of all inputs; 0 for any other frame.
inline std::uint32_t stageRowsOf(BytesView payload)
{
    if (!isStageFrame(payload)) return 0;
    return loadNumber<std::uint32_t>(payload.data() + sizeof kStageMagic);
}

}  // namespace foreshard
