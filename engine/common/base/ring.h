#pragma once
// The newest values of a series, in one piece of memory: when it is full, one more takes the place
// of the oldest.
#include <cstddef>
#include <vector>

namespace foreshard {

template <class T>
class Ring {
public:
    // REQUIRES: max > 0.
    explicit Ring(std::size_t max) : max_(max) { values_.reserve(max); }

    void push(const T& value)
    {
        if (!isFull()) {
            values_.push_back(value);
            return;
        }
        values_[oldest_] = value;
        if (++oldest_ == max_) oldest_ = 0;
    }
    bool isFull() const { return values_.size() == max_; }
    bool empty() const { return values_.empty(); }
    std::size_t size() const { return values_.size(); }
    // 0: the newest. REQUIRES: ago < size().
    T& ago(std::size_t ago) { return values_[placeOf(ago)]; }
    const T& ago(std::size_t ago) const { return values_[placeOf(ago)]; }
    const T& oldest() const { return values_[oldest_]; }

private:
    std::size_t placeOf(std::size_t ago) const
    {
        const std::size_t place = oldest_ + values_.size() - 1 - ago;
        return place < values_.size() ? place : place - values_.size();
    }

    std::size_t max_;
    std::size_t oldest_ = 0;
    std::vector<T> values_;
};

}  // namespace foreshard
