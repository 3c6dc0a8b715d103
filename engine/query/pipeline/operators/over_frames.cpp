#include "engine/query/pipeline/operators/over_frames.h"

#include <algorithm>
#include <numeric>

namespace foreshard::sql {

OverFrames::OverFrames(const OverOperator& over, const Fields& input)
    : over_(over), calls_(over.calls, input), running_(over.withPeers && !over.range)
{
    for (std::size_t call = 0; call < calls_.size(); ++call) {
        const Reduction reduction = calls_[call].reduction();
        running_ = running_ || reduction > Reduction::kLag
                   || (reduction < Reduction::kLag && !over.preceding && !over.range);
    }
}

void OverFrames::resume(BytesView state)
{
    NumberReader reader(state);
    for (std::int64_t* const number : {&number_, &rank_, &denseRank_})
        *number = reader.take<std::int64_t>();
    calls_.load(reader.rest());
    added_.clear();
}

bool OverFrames::arePeers(const RowBatch& rows, std::size_t a, std::size_t b) const
{
    return !over_.order.empty() && std::ranges::all_of(over_.order, [&](const SortKey& key) {
        return rows.columns[key.column].isEqualAt(a, b);
    });
}

std::uint32_t OverFrames::frameStart(const RowBatch& rows, std::uint32_t row) const
{
    if (!over_.range)
        return static_cast<std::uint32_t>(
            row - std::min<std::uint64_t>(row, over_.preceding.value_or(0)));
    const std::vector<std::int64_t>& keys = rows.columns[over_.order[0].column].cells;
    const auto isOutside = [own = keys[row], range = *over_.range](std::int64_t key) {
        if (own == kNullCell || key == kNullCell) return own != key;
        return static_cast<std::uint64_t>(std::max(own, key))
                   - static_cast<std::uint64_t>(std::min(own, key))
               > range;
    };
    return static_cast<std::uint32_t>(
        std::partition_point(keys.begin(), keys.begin() + row, isOutside) - keys.begin());
}

void OverFrames::accumulate(const RowBatch& rows, std::uint32_t row, bool firstPeer)
{
    if (over_.withPeers && !firstPeer && !added_.empty()) return;
    const std::uint32_t first = frameStart(rows, row);
    const bool slides = over_.preceding || over_.range;
    std::uint32_t end = row + 1;
    while (over_.withPeers && end < rows.size() && arePeers(rows, row, end))
        ++end;
    added_.resize(end - first);
    std::iota(added_.begin(), added_.end(), first);
    if (slides) calls_.load({});
    for (std::size_t call = 0; call < calls_.size(); ++call) {
        Accumulator& one = calls_[call];
        if (one.reduction() != Reduction::kFirst)
            one.add(rows, added_);
        else if (slides || number_ == 1)
            one.add(rows, {&first, 1});  // even if it is NULL
    }
}

void OverFrames::next(const RowBatch& rows, std::uint32_t row, RowBatch& results, Bytes& state,
                      ValueContext& values)
{
    const bool firstPeer = row == 0 || !arePeers(rows, row - 1, row);
    ++number_;
    if (firstPeer) {
        rank_ = number_;
        ++denseRank_;
    }
    accumulate(rows, row, firstPeer);
    for (std::size_t call = 0; call < calls_.size(); ++call) {
        const Accumulator& one = calls_[call];
        const Reduction reduction = one.reduction();
        Column& out = results.columns[call];
        if (reduction > Reduction::kLag)
            out.cells.push_back(reduction == Reduction::kRowNumber ? number_
                                : reduction == Reduction::kRank    ? rank_
                                                                   : denseRank_);
        else if (reduction == Reduction::kLag && row == 0)
            out.appendNull();
        else if (reduction == Reduction::kLag || reduction == Reduction::kLast)
            out.append(rows.columns[one.call().arguments[0]],
                       reduction == Reduction::kLag ? row - 1 : added_.back());
        else
            one.appendResult(out, values);
    }
    if (!running_) return;
    for (const std::int64_t number : {number_, rank_, denseRank_})
        appendNumber(state, number);
    calls_.store(state);
}

}  // namespace foreshard::sql
