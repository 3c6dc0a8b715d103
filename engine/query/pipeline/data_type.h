#pragma once
// The column types of a pipeline. Every type except text and JSON is stored in 64 bits.
#include "engine/common/base/names.h"

#include <bit>
#include <cstdint>
#include <limits>
#include <string>
#include <vector>

namespace foreshard::sql {

enum class TypeKind : std::uint8_t {
    kNull,     // of the literal NULL, until it is cast
    kBoolean,  // 0 or 1
    kBigint,
    kDecimal,    // digits: the value is digits / 10^scale
    kDouble,     // see cellOfDouble()
    kTimestamp,  // milliseconds since 1970, UTC
    kDate,       // the timestamp of its midnight
    kInterval,   // milliseconds
    kText,
    kJson  // as text; also arrays and nested objects
};

struct DataType {
    TypeKind kind = TypeKind::kNull;
    std::uint8_t scale = 0;  // of a decimal, at most 18

    constexpr bool isText() const { return kind >= TypeKind::kText; }
    friend bool operator==(DataType, DataType) = default;
};

struct Field {
    std::string name;
    DataType type;
};
using Fields = std::vector<Field>;

// Positions of columns in a row.
using ColumnList = std::vector<std::size_t>;

// NULL in a 64-bit cell. As a double, these are the bits of -0, which is stored as 0.
inline constexpr std::int64_t kNullCell = std::numeric_limits<std::int64_t>::min();

// REQUIRES: `value` is finite.
inline std::int64_t cellOfDouble(double value) { return std::bit_cast<std::int64_t>(value + 0.0); }
inline double doubleOfCell(std::int64_t cell) { return std::bit_cast<double>(cell); }

}  // namespace foreshard::sql

template <>
inline constexpr std::array foreshard::kNames<foreshard::sql::TypeKind> = {
    "NULL",      "BOOLEAN", "BIGINT",   "DECIMAL", "DOUBLE",
    "TIMESTAMP", "DATE",    "INTERVAL", "TEXT",    "JSON"};
