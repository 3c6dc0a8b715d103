#pragma once
// What an output stage does with the changes that a frame causes; see docs/internals/rounds.md. The
// mode is stored in the two highest bits of FrameHeader::timers.
#include "engine/common/model/rows/frame.h"

namespace foreshard::sql {

enum class OutputMode : std::uint8_t {
    kDirect = 0,    // emits them
    kHoldBack = 1,  // keeps them in the state
    kRelease = 2,   // emits the net effect of these and all held changes, unless work is left
    kWithhold = 3   // ends a round in which the output is in error, and keeps the changes
};

inline constexpr unsigned kOutputModeShift = 30;
inline constexpr std::uint32_t kAllTimers = (1U << kOutputModeShift) - 1;

inline std::uint32_t timerLimitOf(const FrameHeader& header) { return header.timers & kAllTimers; }

inline OutputMode outputModeOf(const FrameHeader& header)
{
    return static_cast<OutputMode>(header.timers >> kOutputModeShift);
}

inline bool endsRound(const FrameHeader& header)
{
    return outputModeOf(header) >= OutputMode::kRelease;
}

inline void setOutputMode(FrameHeader& header, OutputMode mode)
{
    header.timers = timerLimitOf(header) | static_cast<std::uint32_t>(mode) << kOutputModeShift;
}

}  // namespace foreshard::sql
