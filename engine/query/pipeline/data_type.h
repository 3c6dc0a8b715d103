#pragma once
// The column types of a pipeline. A value is a 64-bit cell or a text, in a form that is the same
// for equal values. Texts of one type are ordered by their bytes, unless it hasOwnOrder().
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
    kLocal,   // a timestamp without a time zone
    kUuid,    // a text in lower case, with hyphens
    kChar,    // a text without trailing blanks
    kJsonb,   // see json::appendCanonical()
    kArray,   // JSON without white space; see scalar/array_values.h
    kForeign  // the text of a source database's type that has its own order or equality
};

// The scale of a time in microseconds. With 0, a time is in milliseconds.
inline constexpr std::uint8_t kMicrosScale = 3;
inline constexpr std::uint8_t kNumericScaleMax = 76;
// Of a plain NUMERIC, whose values have their own scales.
inline constexpr std::uint8_t kAnyScale = 255;

struct TypeDetail;
bool isSameDetail(const TypeDetail* a, const TypeDetail* b);

struct DataType {
    TypeKind kind = TypeKind::kNull;
    std::uint8_t scale = 0;  // of a decimal, at most 18
    TypeForm form = TypeForm::kPlain;
    // How many digits a BIGINT or DECIMAL is expected to have; 0: unknown. The planner chooses the
    // types of results by it. It is neither enforced, stored nor compared.
    std::uint8_t digits = 0;
    // Of an element of a computed array: the value also converts implicitly, as JSON does. Like
    // `digits`, this is neither stored nor compared.
    bool isLoose = false;
    // Of a text constant: a cast or a function has fixed its type. Neither stored nor compared.
    bool isTypedText = false;
    // Only in the dialect postgresql: see scalar/type_modifier.h. Stored, but not compared.
    std::uint16_t modifier = 0;
    const TypeDetail* detail = nullptr;  // set by withDetail()

    constexpr bool isArray() const { return form == TypeForm::kArray; }
    // Plans before version 9 have only arrays without an element type.
    constexpr bool isTypedArray() const { return isArray() && detail != nullptr; }
    // Its texts are ordered by appendOrderedText() of scalar/value_order.h.
    constexpr bool hasOwnOrder() const { return detail != nullptr || form > TypeForm::kArray; }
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
        return a.kind == b.kind && a.scale == b.scale && a.form == b.form
               && (a.detail == b.detail || isSameDetail(a.detail, b.detail));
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

// The parts of a nested or enumerated type.
struct TypeDetail {
    static constexpr std::size_t kDepthMax = 32;
    // Of an array. Of plain JSON: the declared type of the ROW member that the value was read from.
    DataType element = {};
    Fields members = {};                   // of a ROW, which is plain JSON
    std::vector<std::string> labels = {};  // of kForeign: its name, then an enum's labels
};

// Each distinct detail is kept once, until the process ends, so that kernels can copy a DataType
// like a number. Thread-safe.
DataType withDetail(DataType type, TypeDetail detail);
// Empty if the type has none.
const TypeDetail& detailOf(DataType type);
// An array of NULL or of plain JSON has no element type.
DataType arrayOf(DataType element);
DataType rowOf(Fields members);
// Plain JSON unless the type is a typed array.
DataType elementOf(DataType array);
// The element type below all dimensions. A type that is no array is returned unchanged.
DataType innermostOf(DataType type);
// The number of details within each other.
std::size_t depthOf(DataType type);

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
