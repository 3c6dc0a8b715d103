#pragma once
// Which part of a partitioned job an engine runs (docs/internals/partitions.md).
#include <cstdint>

namespace foreshard {

struct PartitionShare {
    static constexpr std::uint32_t kCountMax = 256;

    std::uint32_t index = 0;
    std::uint32_t count = 0;  // 0: the job is not partitioned

    bool isPartitioned() const { return count != 0; }
    // Of the number of an input partition, or of a hash.
    bool owns(std::uint64_t number) const { return count == 0 || number % count == index; }
    friend bool operator==(const PartitionShare&, const PartitionShare&) = default;
};

// Identifies a partition's checkpoint repository and its outputs. Never 0.
constexpr std::uint64_t partitionStream(std::uint64_t cluster, std::uint32_t index)
{
    return (cluster + 2 * (index + 1ULL)) | 1U;
}

}  // namespace foreshard
