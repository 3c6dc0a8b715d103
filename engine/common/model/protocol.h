#pragma once
// The version of what the programs say to each other. It grows when a message gets a meaning that
// an older program would miss; a field that may be left out needs no new one.
#include <cstdint>

namespace foreshard {

inline constexpr std::uint32_t kProtocol = 1;

// Machines of neighbouring versions run together, so that they can be upgraded one by one.
constexpr bool runTogether(std::uint32_t a, std::uint32_t b)
{
    return (a > b ? a - b : b - a) <= 1;
}

}  // namespace foreshard
