#pragma once
// SqlValue is one dynamically typed value with SQLite's ordering. It does not own its text. Pure.
#include "engine/common/base/bytes.h"

#include <bit>
#include <cstdint>

namespace foreshard {

class SqlValue {
public:
    enum class Type : std::uint32_t {
        kNull,
        kInteger,
        kReal,
        kText,
        kUnknown  // returned by an operation that leaves the row to SQLite
    };

    SqlValue() = default;
    static SqlValue unknown() { return {Type::kUnknown, 0}; }
    static SqlValue ofInteger(std::int64_t number) { return {Type::kInteger, number}; }
    static SqlValue ofBool(bool truth) { return ofInteger(truth ? 1 : 0); }
    // REQUIRES: `number` is finite.
    static SqlValue ofReal(double number)
    {
        return {Type::kReal, std::bit_cast<std::int64_t>(number)};
    }
    // REQUIRES: `text` has an address and is shorter than 4 GiB.
    static SqlValue ofText(BytesView text)
    {
        SqlValue value(Type::kText, std::bit_cast<std::int64_t>(text.data()));
        value.tag_ |= std::uint64_t{text.size()} << 32U;
        return value;
    }

    Type type() const { return static_cast<Type>(static_cast<std::uint32_t>(tag_)); }
    bool isNull() const { return type() == Type::kNull; }
    bool isInteger() const { return type() == Type::kInteger; }
    bool isReal() const { return type() == Type::kReal; }
    bool isNumber() const { return isInteger() || isReal(); }
    bool isText() const { return type() == Type::kText; }
    bool isUnknown() const { return type() == Type::kUnknown; }

    std::int64_t integer() const { return bits_; }
    // REQUIRES: isNumber().
    double real() const
    {
        return isReal() ? std::bit_cast<double>(bits_) : static_cast<double>(bits_);
    }
    BytesView text() const { return {std::bit_cast<const char*>(bits_), tag_ >> 32U}; }

private:
    SqlValue(Type type, std::int64_t bits) : bits_(bits), tag_(static_cast<std::uint32_t>(type)) {}

    // Two whole words, so that a value stays in two machine registers.
    std::int64_t bits_ = 0;
    std::uint64_t tag_ = 0;  // the type in the low half, the size of a text in the high half
};

// Whether truncating `number` gives a 64-bit integer.
inline bool fitsInteger(double number) { return number >= -0x1p63 && number < 0x1p63; }

template <class Number>
int compareNumbers(Number a, Number b)
{
    return static_cast<int>(a > b) - static_cast<int>(a < b);
}

// Exact also where the integer has no double of its own.
inline int compareIntegerWithReal(std::int64_t a, double b)
{
    const auto rounded = static_cast<double>(a);
    if (rounded != b) return compareNumbers(rounded, b);
    return fitsInteger(b) ? compareNumbers(a, static_cast<std::int64_t>(b)) : -1;
}

// Negative, zero or positive. Numbers sort before texts. REQUIRES: both are numbers or texts.
inline int compareValues(SqlValue a, SqlValue b)
{
    if (a.isText()) return b.isText() ? a.text().compare(b.text()) : 1;
    if (b.isText()) return -1;
    if (a.isInteger())
        return b.isInteger() ? compareNumbers(a.integer(), b.integer())
                             : compareIntegerWithReal(a.integer(), b.real());
    return b.isInteger() ? -compareIntegerWithReal(b.integer(), a.real())
                         : compareNumbers(a.real(), b.real());
}

// As a condition: 1, 0 or NULL. Unknown for a text that may begin with a number.
inline SqlValue truthOf(SqlValue value)
{
    if (value.isInteger()) return SqlValue::ofBool(value.integer() != 0);
    if (value.isReal()) return SqlValue::ofBool(value.real() != 0);
    if (!value.isText()) return value;
    const bool zero = value.text().empty() || static_cast<unsigned char>(value.text()[0]) > '9';
    return zero ? SqlValue::ofBool(false) : SqlValue::unknown();
}

}  // namespace foreshard
