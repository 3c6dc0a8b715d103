#pragma once
// Which shards have a standby.
#include "engine/common/base/names.h"

#include <cstdint>

namespace foreshard {

enum class StandbyFor : std::uint8_t {
    kNone = 0,
    kHigh = 1,  // those of load class high
    kAll = 2
};
template <>
inline constexpr std::array kNames<StandbyFor> = {"none", "high", "all"};

// What somebody wants for one shard.
enum class StandbyWish : std::uint8_t {
    kAuto = 0,  // as `run --standby` says
    kOn = 1,
    kOff = 2
};
template <>
inline constexpr std::array kNames<StandbyWish> = {"auto", "on", "off"};

}  // namespace foreshard
