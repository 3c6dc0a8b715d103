#pragma once
// SparseColumn is a column that costs nothing while all rows have its default value, as most
// columns of most streams do. It stores rows up to the last one that differs. Pure.
#include "engine/common/model/rows/text_column.h"

#include <cstddef>
#include <type_traits>
#include <vector>

namespace foreshard {

template <class T>
class SparseColumn {
public:
    explicit SparseColumn(T defaultValue = {}) : default_(defaultValue) {}

    T operator[](std::size_t row) const { return row < values_.size() ? values_[row] : default_; }
    T defaultValue() const { return default_; }
    // True when no row is stored, so that all have the default.
    bool empty() const { return values_.empty(); }
    std::size_t stored() const { return values_.size(); }
    // Calls `loop` with a function from row to value. Where the first `rows` rows are all stored,
    // or none is, that function needs no bounds check.
    template <class Loop>
    void withReader(std::size_t rows, Loop&& loop) const
    {
        if (values_.size() >= rows)
            loop([values = values_.data()](std::size_t row) { return values[row]; });
        else if (values_.empty())
            loop([value = default_](std::size_t) { return value; });
        else
            loop([this](std::size_t row) { return (*this)[row]; });
    }

    void set(std::size_t row, T value)
    {
        if (row < values_.size()) {
            values_[row] = value;
        } else if (!isDefault(value)) {
            if (row > values_.size()) values_.resize(row, default_);
            values_.push_back(value);
        }
    }

    // Stores at least `rows` rows and returns the first, for loops that write many. `rowsLater`:
    // how many it will store in the end, if that is known.
    T* materialize(std::size_t rows, std::size_t rowsLater = 0)
    {
        values_.reserve(rowsLater);
        if (values_.size() >= rows) return values_.data();
        // Filling with zeros compiles to memset; filling with a given value does not.
        if (default_ == T{})
            values_.resize(rows);
        else
            values_.resize(rows, default_);
        return values_.data();
    }

    void clear() { values_.clear(); }

private:
    bool isDefault(T value) const
    {
        if constexpr (std::is_same_v<T, BytesView>)
            return isNull(value);
        else
            return value == default_;
    }

    std::vector<T> values_;
    T default_;
};

}  // namespace foreshard
