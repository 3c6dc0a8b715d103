#pragma once
// OverFrames computes the calls of an OVER clause for consecutive rows of one key.
#include "engine/query/pipeline/operators/aggregation/accumulator.h"

#include <deque>

namespace foreshard::sql {

class OverFrames {
public:
    // `over` must outlive it.
    OverFrames(const OverOperator& over, const Fields& input);

    // How many earlier rows a row's results need, besides the running state and its range.
    std::uint64_t lookBack() const
    {
        return std::max<std::uint64_t>(1, over_.preceding.value_or(0));
    }
    // A change affects all later rows, and not only lookBack() of them.
    bool isRunning() const { return running_; }

    // Continues after the row that has this running state; empty bytes: at the key's first row.
    // `hasPeers`: the state includes that row's later peers.
    void resume(BytesView state, bool hasPeers);
    // Appends the results of the next row to `results`, and its running state to `state`. `rows`
    // has the lookBack() rows before it, its range and all its peers.
    void next(const RowBatch& rows, std::uint32_t row, RowBatch& results, Bytes& state,
              ValueContext& values);

private:
    bool arePeers(const RowBatch& rows, std::size_t a, std::size_t b) const;
    // Of the rows that the calls do not have in their running state.
    std::uint32_t frameStart(const RowBatch& rows, std::uint32_t row) const;
    void accumulate(const RowBatch& rows, std::uint32_t row, bool firstPeer);
    // Moves the frame to the rows from `first` to `end`, neither of which is ever earlier.
    void slide(const RowBatch& rows, std::uint32_t first, std::uint32_t end);
    void slideExtreme(std::size_t call, const RowBatch& rows, std::uint32_t first);

    const OverOperator& over_;
    Accumulators calls_;
    bool running_;
    bool hasPeers_ = false;
    std::int64_t number_ = 0;
    std::int64_t rank_ = 0;
    std::int64_t denseRank_ = 0;
    std::vector<std::uint32_t> added_;  // the rows that were accumulated last
    // Of a sliding frame: its rows, and for each min or max those that may still become the result.
    std::uint32_t first_ = 0;
    std::uint32_t end_ = 0;
    std::vector<std::deque<std::uint32_t>> candidates_;
};

}  // namespace foreshard::sql
