#pragma once
// The tags of the state keys that belong to a stage and not to its operator; see FORMAT.md.
#include "engine/query/pipeline/packed_row.h"

namespace foreshard::sql {

inline constexpr std::uint8_t kViewTag = kReservedTags;
inline constexpr std::uint8_t kOverflowHeadTag = kReservedTags + 1;
inline constexpr std::uint8_t kOverflowPageTag = kReservedTags + 2;
// operators/idle_keys.cpp has the next three.

}  // namespace foreshard::sql
