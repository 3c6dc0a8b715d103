#include "engine/query/pipeline/operators/over_frames.h"

#include "engine/query/pipeline/operators/sort_key.h"

#include <algorithm>
#include <numeric>

namespace foreshard::sql {
namespace {

// An earlier row that is no better than this one can never be the result again.
void addCandidate(const Accumulator& extreme, const RowBatch& rows, std::uint32_t row,
                  std::deque<std::uint32_t>& candidates)
{
    const SortKey best{extreme.call().arguments[0], extreme.reduction() == Reduction::kMax};
    while (!candidates.empty() && compareRows(rows, row, candidates.back(), {&best, 1}) <= 0)
        candidates.pop_back();
    candidates.push_back(row);
}

}  // namespace

OverFrames::OverFrames(const OverOperator& over, const Fields& input)
    : over_(over), calls_(over.calls, input), running_(over.withPeers && !over.range)
{
    for (std::size_t call = 0; call < calls_.size(); ++call) {
        const Reduction reduction = calls_[call].reduction();
        running_ = running_ || reduction > Reduction::kLag
                   || (reduction < Reduction::kLag && !over.preceding && !over.range);
    }
}

void OverFrames::resume(BytesView state, bool hasPeers)
{
    hasPeers_ = hasPeers && over_.withPeers;
    NumberReader reader(state);
    for (std::int64_t* const number : {&number_, &rank_, &denseRank_})
        *number = reader.take<std::int64_t>();
    calls_.load(reader.rest());
    added_.clear();
    first_ = end_ = 0;
    candidates_.resize(over_.preceding || over_.range ? calls_.size() : 0);
    for (std::deque<std::uint32_t>& candidates : candidates_)
        candidates.clear();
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
    if (over_.withPeers && !firstPeer && end_ > 0) return;
    const std::uint32_t first = frameStart(rows, row);
    std::uint32_t end = row + 1;
    while (over_.withPeers && end < rows.size() && arePeers(rows, row, end))
        ++end;
    if (over_.preceding || over_.range) return slide(rows, first, end);
    end_ = end;
    if (hasPeers_ && !firstPeer) return;
    added_.resize(end - first);
    std::iota(added_.begin(), added_.end(), first);
    for (std::size_t call = 0; call < calls_.size(); ++call) {
        Accumulator& one = calls_[call];
        if (one.reduction() != Reduction::kFirst)
            one.add(rows, added_);
        else if (number_ == 1)
            one.add(rows, {&first, 1});  // even if it is NULL
    }
}

void OverFrames::slide(const RowBatch& rows, std::uint32_t first, std::uint32_t end)
{
    if (first >= end_) {
        calls_.load({});
        first_ = end_ = first;
    }
    const std::size_t leaving = first - first_;
    added_.resize(leaving + end - end_);
    const auto entering = added_.begin() + static_cast<std::ptrdiff_t>(leaving);
    std::iota(added_.begin(), entering, first_);
    std::iota(entering, added_.end(), end_);
    for (std::size_t call = 0; call < calls_.size(); ++call) {
        Accumulator& one = calls_[call];
        if (one.isExtreme()) {
            for (const std::uint32_t row : RowList(added_).subspan(leaving))
                if (one.accepts(rows, row)) addCandidate(one, rows, row, candidates_[call]);
            slideExtreme(call, rows, first);
        } else if (one.reduction() == Reduction::kFirst) {
            one.reset();
            one.add(rows, {&first, 1});  // even if it is NULL
        } else if (one.reduction() != Reduction::kLast && one.reduction() < Reduction::kLag) {
            one.add(rows, RowList(added_).first(leaving), -1);
            one.add(rows, RowList(added_).subspan(leaving));
        }
    }
    first_ = first;
    end_ = end;
}

void OverFrames::slideExtreme(std::size_t call, const RowBatch& rows, std::uint32_t first)
{
    std::deque<std::uint32_t>& candidates = candidates_[call];
    while (!candidates.empty() && candidates.front() < first)
        candidates.pop_front();
    calls_[call].reset();
    if (!candidates.empty()) calls_[call].add(rows, {&candidates.front(), 1});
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
                       reduction == Reduction::kLag ? row - 1 : end_ - 1);
        else
            one.appendResult(out, values);
    }
    if (!running_) return;
    for (const std::int64_t number : {number_, rank_, denseRank_})
        appendNumber(state, number);
    calls_.store(state);
}

}  // namespace foreshard::sql
