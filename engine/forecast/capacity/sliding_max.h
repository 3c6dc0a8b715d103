#pragma once
// The highest of the last few values, in constant amortised time.
#include <cstddef>
#include <deque>
#include <utility>

namespace foreshard {

class SlidingMax {
public:
    explicit SlidingMax(std::size_t length) : length_(length) {}

    double add(double value)
    {
        if (length_ <= 1) return value;
        while (!candidates_.empty() && candidates_.back().second <= value)
            candidates_.pop_back();
        candidates_.emplace_back(++count_, value);
        if (candidates_.front().first + length_ <= count_) candidates_.pop_front();
        return candidates_.front().second;
    }

private:
    std::size_t length_;
    std::size_t count_ = 0;
    std::deque<std::pair<std::size_t, double>> candidates_;
};

}  // namespace foreshard
