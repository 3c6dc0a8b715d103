#pragma once
// SparseColumn is a column that costs nothing while all rows have its default value, as most
// columns of most streams do. It stores rows up to the last one that differs. Pure.
#include "engine/model/text_column.h"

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

    void set(std::size_t row, T value)
    {
        if (row < values_.size()) {
            values_[row] = value;
        } else if (!isDefault(value)) {
            if (row > values_.size()) values_.resize(row, default_);
            values_.push_back(value);
        }
    }

    // Stores at least `rows` rows and returns the first, for loops that write many.
    T* materialize(std::size_t rows)
    {
        if (values_.size() < rows) values_.resize(rows, default_);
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
