#pragma once
// Many ticks look at every shard. With thousands of shards they come less often, so that looking
// takes no larger part of the time.
#include <algorithm>
#include <cstddef>
#include <cstdint>

namespace foreshard {

// Every how many ticks one that looks at `shards` shards is due; 1 up to 1024 of them. Above 4, the
// pace grows more slowly, so that the status stays fresh.
constexpr std::uint32_t slowPace(std::size_t shards)
{
    const auto steps = static_cast<std::uint32_t>((shards == 0 ? 0 : shards - 1) / 1024);
    return 1 + std::max(std::min(steps, 3U), steps / 4);
}

}  // namespace foreshard
