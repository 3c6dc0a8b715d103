#pragma once
// Bounds the memory of decoded rows. A footer has only encoded sizes, and a few bytes that refer to
// a dictionary can stand for gigabytes.
#include <arrow/memory_pool.h>
#include <arrow/type_fwd.h>

namespace foreshard {

// Refuses allocations beyond a budget. One thread allocates, and any thread frees.
class BatchPool final : public arrow::ProxyMemoryPool {
public:
    BatchPool() : ProxyMemoryPool(arrow::default_memory_pool()) {}

    // For a file's pages, which can only be decompressed whole. They raise the budget, because a
    // decoder copies its dictionary page.
    arrow::MemoryPool* pages() { return &pages_; }
    // In addition to what is allocated now.
    void allow(std::int64_t bytes);
    // Since allow().
    bool hasRefused() const { return hasRefused_; }

    arrow::Status Allocate(std::int64_t size, std::int64_t alignment, std::uint8_t** out) override;
    arrow::Status Reallocate(std::int64_t oldSize, std::int64_t newSize, std::int64_t alignment,
                             std::uint8_t** buffer) override;

private:
    arrow::Status admit(std::int64_t bytes);

    arrow::ProxyMemoryPool pages_{arrow::default_memory_pool()};
    std::int64_t limit_ = INT32_MAX;
    bool hasRefused_ = false;
};

// The total length of the values that only refer to a shared buffer.
std::size_t referencedBytesOf(const arrow::Array& array);

}  // namespace foreshard
