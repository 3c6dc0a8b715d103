#pragma once
// BufferedRows counts the rows of a stage's shard that a recovery would replay. It knows only the
// frames since the edge's start. Pure.
#include "engine/common/base/ids.h"

#include <deque>
#include <utility>

namespace foreshard {

class BufferedRows {
public:
    void add(FrameNo n, std::uint32_t rows)
    {
        if (rows > 0) frames_.emplace_back(n, rows);
        rows_ += rows;
    }
    // A checkpoint contains the frames up to `n`.
    void saved(FrameNo n)
    {
        for (; !frames_.empty() && frames_.front().first <= n; frames_.pop_front())
            rows_ -= frames_.front().second;
    }
    std::uint64_t rows() const { return rows_; }

private:
    std::deque<std::pair<FrameNo, std::uint32_t>> frames_;
    std::uint64_t rows_ = 0;
};

}  // namespace foreshard
