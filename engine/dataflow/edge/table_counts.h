#pragma once
// What has become of the records of one source table.
#include <cstdint>

namespace foreshard {

struct TableCounts {
    std::uint64_t accepted = 0;
    std::uint64_t filtered = 0;
    std::uint64_t rejected = 0;
};

}  // namespace foreshard
