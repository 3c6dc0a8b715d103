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

}  // namespace foreshard::sql
