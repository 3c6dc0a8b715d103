#pragma once
// PackQueue divides a node's time between waiting frames and the pieces of its checkpoints. Pieces
// use all idle time. While frames wait, pieces get 5 % of the time, or a third once a checkpoint
// is past its deadline. Pure.
#include "engine/common/base/time.h"

#include <algorithm>
#include <deque>
#include <functional>
#include <utility>

namespace foreshard {

class PackQueue {
public:
    using Work = std::function<void()>;

    void push(Work work, Instant deadline)
    {
        deadline_ = pieces_.empty() ? deadline : std::min(deadline_, deadline);
        pieces_.push_back({std::move(work), deadline});
    }

    bool isDue(Instant now, bool framesWait) const
    {
        if (pieces_.empty()) return false;
        const int pause = now < deadline_ ? kYieldingPause : kOverduePause;
        return !framesWait || now - lastEnd_ >= pause * lastDuration_;
    }

    // REQUIRES: a piece is due.
    Work take()
    {
        Work work = std::move(pieces_.front().work);
        pieces_.pop_front();
        if (!pieces_.empty())
            deadline_ = std::ranges::min_element(pieces_, {}, &Piece::deadline)->deadline;
        return work;
    }

    void noteRun(Instant begin, Instant end)
    {
        lastDuration_ = end - begin;
        lastEnd_ = end;
    }

private:
    // In multiples of the last piece's duration.
    static constexpr int kYieldingPause = 19;
    static constexpr int kOverduePause = 2;

    struct Piece {
        Work work;
        Instant deadline;
    };
    std::deque<Piece> pieces_;  // at most one per shard
    Instant deadline_;          // the earliest in pieces_
    Instant lastEnd_;
    Nanos lastDuration_{0};
};

}  // namespace foreshard
