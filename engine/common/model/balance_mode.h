#pragma once
// What the planner does when a node is about to have more to do than it can.
#include "engine/common/base/names.h"

#include <cstdint>

namespace foreshard {

enum class BalanceMode : std::uint8_t {
    kOff = 0,
    kPropose = 1,
    kAuto = 2  // it moves and splits shards by itself
};
template <>
inline constexpr std::array kNames<BalanceMode> = {"off", "propose", "auto"};

}  // namespace foreshard
