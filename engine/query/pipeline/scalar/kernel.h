#pragma once
// A kernel computes one SQL function for many rows.
#include "engine/query/pipeline/row_batch.h"
#include "engine/query/pipeline/value_context.h"

#include <cmath>
#include <functional>

namespace foreshard::sql {

// A function may lengthen a text by this much.
inline constexpr std::size_t kTextGrowthMax = std::size_t{1} << 20U;

// An argument: a view of a column, or of one constant for all rows.
struct Operand {
    DataType type;
    const std::int64_t* cells = nullptr;
    const BytesView* texts = nullptr;
    std::size_t rowMask = SIZE_MAX;  // 0 for a constant

    static Operand of(const Column& column)
    {
        return {column.type, column.cells.data(), column.texts.data()};
    }
    bool isConstant() const { return rowMask == 0; }
    std::int64_t cell(std::size_t row) const { return cells[row & rowMask]; }
    BytesView text(std::size_t row) const { return texts[row & rowMask]; }
    bool isNullAt(std::size_t row) const
    {
        return type.isText() ? isNull(text(row)) : cell(row) == kNullCell;
    }
};

// One run of a kernel.
struct KernelCall {
    std::string_view function;
    std::span<const Operand> in;
    std::size_t rows;
    Column& out;  // has `rows` rows
    ValueContext& context;
    std::size_t row = 0;  // set by forEachRow()
    Bytes scratch = {};

    // The arguments of the current row.
    bool has(std::size_t i) const { return i < in.size(); }
    std::int64_t cell(std::size_t i) const { return in[i].cell(row); }
    double number(std::size_t i) const { return doubleOfCell(cell(i)); }
    BytesView text(std::size_t i) const { return in[i].text(row); }
    std::int64_t millis(std::size_t i) const { return millisOfCell(cell(i), in[i].type); }
    std::int64_t micros(std::size_t i) const { return microsOfCell(cell(i), in[i].type); }

    // These count an error and return NULL.
    std::int64_t fail(std::string_view problem, BytesView value = kNullText, SqlState state = {});
    BytesView failText(std::string_view problem, BytesView value = kNullText, SqlState state = {});
    std::int64_t overflow();
    std::int64_t divisionByZero();
    BytesView tooLong();

    // These turn a value into a result, and fail if it is out of range.
    std::int64_t ofDouble(double value)
    {
        return std::isfinite(value) ? cellOfDouble(value)
                                    : fail("the result is not a finite number");
    }
    std::int64_t ofTime(std::int64_t ms, std::int64_t microsMore = 0)
    {
        return !isEventTime(ms) ? overflow() : out.type.scale == 0 ? ms : ms * 1000 + microsMore;
    }
    // Also empties `scratch`.
    BytesView ofScratch()
    {
        const BytesView kept = context.keep(scratch);
        scratch.clear();
        return kept;
    }

    // For each row, whether an argument is NULL. Empty if none is.
    std::vector<std::uint8_t> nullRows() const;

    // Stores compute() for each row, or NULL if an argument is NULL.
    template <class Compute>
    void forEachRow(Compute compute)
    {
        const std::vector<std::uint8_t> nulls = nullRows();
        for (row = 0; row < rows; ++row) {
            const bool null = !nulls.empty() && nulls[row] != 0;
            if constexpr (std::is_same_v<decltype(compute()), BytesView>)
                out.texts[row] = null ? kNullText : compute();
            else
                out.cells[row] = null ? kNullCell : static_cast<std::int64_t>(compute());
        }
    }

    // The same for two 64-bit arguments, in one pass.
    template <class Compute>
    void forEachPair(Compute compute)
    {
        const Operand left = in[0];
        const Operand right = in[1];
        std::int64_t* const to = out.cells.data();
        for (std::size_t i = 0, end = rows; i < end; ++i) {
            const std::int64_t a = left.cell(i);
            const std::int64_t b = right.cell(i);
            to[i] = a == kNullCell || b == kNullCell ? kNullCell : compute(a, b);
        }
    }
};

using Kernel = std::function<void(KernelCall&)>;

// A column whose values are still to be set.
// That of a text which is not a value of the type.
SqlState stateOfInvalid(DataType type);
Column columnOfSize(DataType type, std::size_t rows);

}  // namespace foreshard::sql
