#pragma once
// The tags of the state keys that belong to a stage and not to its operator; see FORMAT.md.
#include "engine/query/pipeline/packed_row.h"

namespace foreshard::sql {

inline constexpr std::uint8_t kViewTag = kReservedTags;
inline constexpr std::uint8_t kOverflowHeadTag = kReservedTags + 1;
// The next is that of its pages, and operators/idle_keys.cpp has the three after it.
inline constexpr std::uint8_t kDeferredHeadTag = kReservedTags + 6;
inline constexpr std::uint8_t kHeldHeadTag = kReservedTags + 8;
inline constexpr std::uint8_t kHeldPageTag = kReservedTags + 9;
// Of FailureLedger. The last two are maps, which also use the next tag.
inline constexpr std::uint8_t kFailureHeadTag = kReservedTags + 10;
inline constexpr std::uint8_t kOpenFailuresTag = kReservedTags + 11;
inline constexpr std::uint8_t kSetAsideTag = kReservedTags + 13;

}  // namespace foreshard::sql
