#pragma once
// Parts of a CommandReply.
#include "engine/common/base/bytes.h"
#include "engine/common/base/ids.h"

#include <cstdint>
#include <string>
#include <vector>

namespace foreshard {

// An input record or an output row.
struct TailRow {
    static constexpr std::size_t kBytesMax = 400;  // of the key, and of the text

    Offset offset = 0;  // for an output row, of the record that produced it
    ShardId shard;
    Bytes key;
    Bytes text;  // the record as it was read, or the row's cells as "name=value"
    bool rejected = false;
    friend bool operator==(const TailRow&, const TailRow&) = default;
};
// Both lists are in offset order, newest last.
struct Tail {
    static constexpr std::size_t kRowsMax = 20;

    std::vector<TailRow> input;
    std::vector<TailRow> output;
};

// For locate: filters asked, and how many said maybe.
struct SegmentCounts {
    std::uint64_t asked = 0;
    std::uint64_t maybe = 0;
};

// What an Error has besides its kind and message. Earlier versions send none.
struct RefusalParts {
    std::uint8_t reason = 0;
    std::uint32_t adviceBytes = 0;
    std::vector<std::string> values = {};
};

}  // namespace foreshard
