#pragma once
// NumberColumn holds integers, decimals of one scale, or doubles, each with NULLs. It begins as
// integers and widens when a value needs it; widening changes no value (decimal.h). Pure.
#include "engine/common/model/rows/decimal.h"
#include "engine/common/model/rows/sparse_column.h"

#include <bit>
#include <cstdint>
#include <limits>

namespace foreshard {

class NumberColumn {
public:
    static constexpr std::int64_t kNull = std::numeric_limits<std::int64_t>::min();
    static constexpr unsigned kDoubles = 255;  // in place of a scale

    // 0: integers.
    unsigned scale() const { return scale_; }
    bool holdsDoubles() const { return scale_ == kDoubles; }
    // Digits or kNull; the bits of a double, where NULL is a NaN.
    const SparseColumn<std::int64_t>& cells() const { return cells_; }

    // NULL is a NaN.
    double operator[](std::size_t row) const
    {
        const std::int64_t cell = cells_[row];
        if (holdsDoubles()) return std::bit_cast<double>(cell);
        return cell == kNull ? std::numeric_limits<double>::quiet_NaN()
                             : Decimal{cell, scale_}.toDouble();
    }

    void set(std::size_t row, double value);
    // REQUIRES: the limits of decimal.h.
    void set(std::size_t row, Decimal value)
    {
        if (value.scale == scale_) return cells_.set(row, value.digits);
        setScaled(row, value);
    }

    // As SparseColumn's. The cells may be written with digits of scale(), while that stays.
    std::int64_t* materialize(std::size_t rows, std::size_t rowsLater = 0)
    {
        return cells_.materialize(rows, rowsLater);
    }
    // Empties the column and returns its cells, for a decoder to fill.
    SparseColumn<std::int64_t>& reset(unsigned scale)
    {
        scale_ = scale;
        cells_.clear();
        return cells_;
    }

private:
    void setScaled(std::size_t row, Decimal value);
    // False, and nothing changes, when a value would get too many digits.
    bool rescale(unsigned scale);
    void convertToDoubles();

    SparseColumn<std::int64_t> cells_;
    unsigned scale_ = 0;
};

}  // namespace foreshard
