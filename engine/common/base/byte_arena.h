#pragma once
// Memory for many short byte strings that are released together.
#include "engine/common/base/bytes.h"

#include <algorithm>
#include <cstring>
#include <iterator>
#include <memory>
#include <utility>
#include <vector>

namespace foreshard {

// Owns bytes. Their addresses do not change while the arena lives, also when it is moved.
class ByteArena {
public:
    ByteArena() = default;
    ByteArena(ByteArena&& other) noexcept
        : blocks_(std::move(other.blocks_)),
          adopted_(std::move(other.adopted_)),
          free_(std::exchange(other.free_, nullptr)),
          left_(std::exchange(other.left_, 0))
    {
    }
    ByteArena& operator=(ByteArena&& other) noexcept
    {
        blocks_ = std::move(other.blocks_);
        adopted_ = std::move(other.adopted_);
        free_ = std::exchange(other.free_, nullptr);
        left_ = std::exchange(other.left_, 0);
        return *this;
    }

    char* allocate(std::size_t size)
    {
        if (size > left_) {
            if (size > kBlockBytes / 4) return grow(size);  // has a block of its own
            free_ = grow(kBlockBytes);
            left_ = kBlockBytes;
        }
        left_ -= size;
        return std::exchange(free_, free_ + size);
    }
    BytesView store(BytesView data)
    {
        if (data.empty()) return {};
        char* const to = allocate(data.size());
        std::memcpy(to, data.data(), data.size());
        return {to, data.size()};
    }

    // Takes the bytes over as they lie. REQUIRES: at least kAdoptedMin.
    BytesView adopt(Bytes data)
    {
        adopted_.push_back(std::move(data));  // a long string does not move its bytes
        return adopted_.back();
    }
    static constexpr std::size_t kAdoptedMin = 256;

    // Everything that the other one owns, as it lies.
    void join(ByteArena other)
    {
        std::move(other.blocks_.begin(), other.blocks_.end(), std::back_inserter(blocks_));
        std::move(other.adopted_.begin(), other.adopted_.end(), std::back_inserter(adopted_));
    }

private:
    static constexpr std::size_t kBlockBytes = std::size_t{16} << 10U;

    char* grow(std::size_t size)
    {
        // Not make_unique, which would fill the block with zeros first.
        blocks_.push_back(std::unique_ptr<char[]>(new char[size]));
        return blocks_.back().get();
    }

    std::vector<std::unique_ptr<char[]>> blocks_;
    std::vector<Bytes> adopted_;
    char* free_ = nullptr;
    std::size_t left_ = 0;
};

}  // namespace foreshard
