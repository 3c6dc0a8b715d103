#pragma once
// Converts the cells of a sink's rows to the values of Parquet columns. Pure.
#include "engine/common/base/byte_arena.h"
#include "engine/common/model/plain_text.h"
#include "engine/common/model/rows/cell.h"
#include "engine/connectors/parquet/parquet_library.h"

#include <array>

namespace foreshard {

inline constexpr int kParquetDecimalDigits = 38;
using ScalarText = std::array<char, kScalarTextMax>;

BytesView textOfCell(const Cell& cell, ScalarText& room);

// From the best to the worst.
enum class ValueFit : std::uint8_t {
    kExact,
    kRounded,
    kRepaired,    // invalid UTF-8
    kPartlyNull,  // an element or a member is not of its type, and has become NULL
    kNone
};

// The cell of a list or a struct is JSON. REQUIRES: the cells of a list begin with 0.
ValueFit appendCell(ParquetColumn& column, const Cell& cell, ByteArena& arena);

}  // namespace foreshard
