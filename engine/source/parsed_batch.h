#pragma once
// Records cut from a source, together with the bytes they point into.
#include "engine/base/bytes.h"
#include "engine/base/time.h"
#include "engine/model/record.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <iterator>
#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace foreshard {

// When the records of a batch were due at their source. For latency only.
struct SourceTiming {
    Instant first;   // the first one; when it was read, if the source has no pace
    Nanos every{0};  // between two of them, about
};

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

// Move-only; the views in `records` stay valid as long as the batch or what it was moved into.
struct ParsedBatch {
    std::vector<RecordView> records;    // by offset; their `raw` joined is the input
    std::vector<BytesView> pieces;      // that input, as it lies in the arena
    std::vector<std::uint64_t> lines;   // per record: the line it starts on, from 1
    std::uint64_t rejected = 0;         // rejected rows; a row over the limit counts once
    std::uint64_t invalidUtf8 = 0;      // accepted records with invalid UTF-8 outside the key
    std::uint64_t rejectedLines = 0;    // of the rejected rows
    std::uint64_t blankLines = 0;       // kept as rejected records, counted only here
    std::uint64_t filtered = 0;         // by --where; likewise
    std::uint64_t timesUnreadable = 0;  // accepted records
    std::array<std::uint64_t, kRejectReasonCount> byReason{};  // adds up to `rejected`
    std::string absentField;  // asked for, and in no record so far; empty: there is none
    std::string origin;       // the file or partition that `lines` count in; empty: the only one
    ByteArena arena;

    // Adds what `part` has counted and owns, but none of its records.
    void join(ParsedBatch part)
    {
        rejected += part.rejected;
        invalidUtf8 += part.invalidUtf8;
        rejectedLines += part.rejectedLines;
        filtered += part.filtered;
        blankLines += part.blankLines;
        timesUnreadable += part.timesUnreadable;
        for (std::size_t i = 0; i < byReason.size(); ++i)
            byReason[i] += part.byReason[i];
        arena.join(std::move(part.arena));
    }
};

}  // namespace foreshard
