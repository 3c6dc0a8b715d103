#pragma once
// The column types of a pipeline. A value is a 64-bit cell or a text, in a form that is the same
// for equal values. Texts of one type are ordered by their bytes.
#include "engine/common/base/names.h"

#include <bit>
#include <cstdint>
#include <limits>
#include <string>
#include <vector>

namespace foreshard::sql {

// Plans and batches store these numbers.
enum class TypeKind : std::uint8_t {
    kNull,     // of the literal NULL, until it is cast
    kBoolean,  // 0 or 1
    kBigint,
    kDecimal,    // digits: the value is digits / 10^scale
    kDouble,     // see cellOfDouble()
    kTimestamp,  // since 1970, UTC
    kDate,       // the timestamp of its midnight
    kInterval,
    kText,
    kJson,     // as text; also arrays and nested objects
    kNumeric,  // a decimal of any length, as a text: see scalar/numeric.h
    kBytes,
    kTime  // since midnight
};

// Types of one kind that have the same functions, but differ in how they are read or compared.
enum class TypeForm : std::uint8_t {
    kPlain,
    kLocal,  // a timestamp without a time zone
    kUuid,   // a text in lower case, with hyphens
    kChar,   // a text without trailing blanks
    kJsonb,  // see json::appendCanonical()
    kArray   // JSON without white space
};

// The scale of a time in microseconds. With 0, a time is in milliseconds.
inline constexpr std::uint8_t kMicrosScale = 3;
inline constexpr std::uint8_t kNumericScaleMax = 76;
// Of a plain NUMERIC, whose values have their own scales.
inline constexpr std::uint8_t kAnyScale = 255;

struct DataType {
    TypeKind kind = TypeKind::kNull;
    std::uint8_t scale = 0;  // of a decimal, at most 18
    TypeForm form = TypeForm::kPlain;
    // How many digits a BIGINT or DECIMAL is expected to have; 0: unknown. The planner chooses the
    // types of results by it. It is neither enforced, stored nor compared.
    std::uint8_t digits = 0;

    constexpr bool isText() const { return kind >= TypeKind::kText && kind <= TypeKind::kBytes; }
    // Its text is readable as it is.
    constexpr bool isString() const { return kind == TypeKind::kText || kind == TypeKind::kJson; }
    constexpr bool isExact() const
    {
        return kind == TypeKind::kBigint || kind == TypeKind::kDecimal
               || kind == TypeKind::kNumeric;
    }
    constexpr bool isNumber() const { return isExact() || kind == TypeKind::kDouble; }
    constexpr bool isTemporal() const
    {
        return (kind >= TypeKind::kTimestamp && kind <= TypeKind::kInterval)
               || kind == TypeKind::kTime;
    }
    friend constexpr bool operator==(DataType a, DataType b)
    {
        return a.kind == b.kind && a.scale == b.scale && a.form == b.form;
    }
};

// The type of this kind that loses no digits.
constexpr DataType preciseType(TypeKind kind)
{
    if (kind == TypeKind::kNumeric) return {kind, kAnyScale};
    const bool hasMicros = DataType{kind}.isTemporal() && kind != TypeKind::kDate;
    return {kind, hasMicros ? kMicrosScale : std::uint8_t{0}};
}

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

// A time is its whole milliseconds, which watermarks and windows use, and 0 to 999 microseconds.
// NULL stays NULL.
constexpr std::int64_t millisOfCell(std::int64_t cell, DataType type)
{
    return type.scale == 0 || cell == kNullCell ? cell : cell / 1000 - (cell % 1000 < 0 ? 1 : 0);
}
constexpr std::int64_t microsOfCell(std::int64_t cell, DataType type)
{
    return type.scale == 0 ? 0 : (cell % 1000 + 1000) % 1000;
}

}  // namespace foreshard::sql

template <>
inline constexpr std::array foreshard::kNames<foreshard::sql::TypeKind> = {
    "NULL",     "BOOLEAN", "BIGINT", "DECIMAL", "DOUBLE", "TIMESTAMP", "DATE",
    "INTERVAL", "TEXT",    "JSON",   "NUMERIC", "BYTEA",  "TIME"};
