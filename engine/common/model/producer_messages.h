#pragma once
// What a producer and a zmq: source say to each other.
#include "engine/common/base/bytes.h"
#include "engine/common/base/result.h"

#include <cstdint>
#include <optional>

namespace foreshard {

// producer -> source: the next lines of a producer, each with its end; numbered from 1 on.
struct Produce {
    std::uint64_t producer = 0;  // drawn at random by each
    std::uint64_t n = 0;         // 0: its farewell
    std::uint64_t oldest = 0;    // of its numbers that are not acknowledged
    Bytes lines;
};
// source -> producer: everything up to n is durable; or n was refused, and so is all behind it.
struct Produced {
    std::uint64_t producer = 0;
    std::uint64_t n = 0;
    std::optional<Error> failure;
    std::uint64_t credit = 0;  // bytes that the producer may have under way behind n
};

}  // namespace foreshard
