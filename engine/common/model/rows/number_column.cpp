#include "engine/common/model/rows/number_column.h"

#include <algorithm>
#include <span>

namespace foreshard {
namespace {

bool fitsTimes(std::int64_t digits, unsigned zeros)
{
    std::int64_t product = 0;
    return !__builtin_mul_overflow(digits, kPowersOfTen[zeros], &product)
           && product < kDecimalDigitsEnd && product > -kDecimalDigitsEnd;
}

}  // namespace

void NumberColumn::set(std::size_t row, double value)
{
    if (!holdsDoubles()) {
        if (std::isnan(value)) return cells_.set(row, kNull);
        if (const std::optional<Decimal> decimal = decimalOf(value)) return set(row, *decimal);
        convertToDoubles();
    }
    cells_.set(row, std::bit_cast<std::int64_t>(value));
}

void NumberColumn::setScaled(std::size_t row, Decimal value)
{
    if (!holdsDoubles()) {
        const bool fits = value.scale < scale_ ? fitsTimes(value.digits, scale_ - value.scale)
                                               : rescale(value.scale);
        if (fits) return cells_.set(row, value.digits * kPowersOfTen[scale_ - value.scale]);
        convertToDoubles();
    }
    cells_.set(row, std::bit_cast<std::int64_t>(value.toDouble()));
}

bool NumberColumn::rescale(unsigned scale)
{
    const std::span cells(cells_.materialize(0), cells_.stored());
    const unsigned zeros = scale - scale_;
    const auto fits = [zeros](std::int64_t cell) {
        return cell == kNull || fitsTimes(cell, zeros);
    };
    if (!std::all_of(cells.begin(), cells.end(), fits)) return false;
    for (std::int64_t& cell : cells)
        if (cell != kNull) cell *= kPowersOfTen[zeros];
    scale_ = scale;
    return true;
}

void NumberColumn::convertToDoubles()
{
    for (std::size_t row = 0; row < cells_.stored(); ++row)
        cells_.set(row, std::bit_cast<std::int64_t>((*this)[row]));
    scale_ = kDoubles;
}

}  // namespace foreshard
