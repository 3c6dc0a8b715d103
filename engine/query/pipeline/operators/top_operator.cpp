// Top-N. A key's rows are in a SortedMap, under their sort key and a number that orders equal rows.
// Without retractions only the first rows are kept; with them, any row may move up later.
#include "engine/query/pipeline/operators/aggregation/key_groups.h"
#include "engine/query/pipeline/operators/operator_kinds.h"
#include "engine/query/pipeline/operators/sort_key.h"
#include "engine/query/pipeline/operators/sorted_map.h"

#include <algorithm>

namespace foreshard::sql {
namespace {

struct TopSettings {
    TopOperator top;
    StageInput input;
    ColumnList columns;
    // The row's hash follows its sort key, so that a retraction finds it among many equal ones.
    bool hashesRows = false;
};

struct RankedRow {
    static constexpr std::uint32_t kStored = UINT32_MAX;

    BytesView order;              // the sort key
    std::uint32_t row = kStored;  // of the input, for a row that is not stored yet
    BytesView key = {};           // these two as in the map
    BytesView packed = {};
    std::uint64_t rank = 0;
};
using Ranking = std::vector<RankedRow>;

// The work of one frame or timer.
class TopRun {
public:
    TopRun(const TopSettings& settings, StageWork& work, const RowBatch& input)
        : settings_(settings),
          top_(settings.top),
          work_(work),
          input_(input),
          orderEnds_(input.size() + 1)
    {
        for (std::size_t row = 0; row < input.size(); ++row) {
            appendSortKey(input, row, top_.order, orders_);
            orderEnds_[row + 1] = orders_.size();
        }
    }

    void apply()
    {
        const KeyGroups groups(input_, settings_.input.key, 0);
        for (std::size_t group = 0; group < groups.size(); ++group) {
            if (work_.budget.deferIfSpent(groups.rows(group))) continue;
            groups.prefetchAfter(group, work_.state.table());
            SortedMap map(work_.state, groups.key(group), groups.hash(group));
            const RowList rows = groups.rows(group);
            slot_ = input_.slots[rows.back()];
            origin_ = input_.origins[rows.back()];
            read(map, before_);
            settings_.input.retracts ? applyChanges(map, rows) : applyInserts(map, rows);
            if (!top_.perWindow || map.root() == nullptr) continue;
            work_.state.open(*map.root());
            work_.state.setTimer(*map.root(), timeOf(rows.back()) + 1);
        }
    }

    void emitRanking(const SortedMap& map, BytesView key)
    {
        slot_ = slotOfPrefix(key);
        origin_ = work_.lastOrigin;
        read(map, after_);
        for (const RankedRow& row : after_)
            emit(row, false);
    }

    void close(const Bytes& key)
    {
        SortedMap map(work_.state, key, keyHash(key));
        emitRanking(map, key);
        std::size_t stored = 0;
        map.scan({}, [&stored](BytesView /*key*/, BytesView /*packed*/) { return ++stored > 0; });
        work_.fates.released += stored;
        work_.fates.skipped += stored - after_.size();
        map.clear();
    }

private:
    BytesView orderOf(std::size_t row) const
    {
        return {orders_.data() + orderEnds_[row], orderEnds_[row + 1] - orderEnds_[row]};
    }
    std::int64_t timeOf(std::size_t row) const
    {
        return input_.columns[*settings_.input.timeColumn].millisAt(row);
    }

    bool dropsAsLate(std::size_t row)
    {
        if (!top_.perWindow || timeOf(row) >= work_.watermarkAt(input_, row)) return false;
        ++work_.late;
        return true;
    }

    // False: the row is past the limit.
    bool extend(Ranking& ranking, RankedRow row) const
    {
        row.rank = ranking.size() + 1;
        if (top_.kind != RankKind::kRowNumber && !ranking.empty()) {
            if (row.order == ranking.back().order)
                row.rank = ranking.back().rank;
            else if (top_.kind == RankKind::kDenseRank)
                row.rank = ranking.back().rank + 1;
        }
        if (row.rank <= top_.limit) ranking.push_back(row);
        return row.rank <= top_.limit;
    }

    void read(const SortedMap& map, Ranking& ranking) const
    {
        ranking.clear();
        map.scan({}, [this, &ranking](BytesView key, BytesView packed) {
            const std::size_t suffix = sizeof(std::uint64_t) * (settings_.hashesRows ? 2 : 1);
            return extend(ranking,
                          {key.substr(0, key.size() - suffix), RankedRow::kStored, key, packed});
        });
    }

    // Sets packed_, and key_ without the number.
    void pack(std::size_t row)
    {
        packed_.clear();
        packRow(input_, row, settings_.columns, packed_);
        key_.assign(orderOf(row));
        if (settings_.hashesRows) appendSortable(textHash(packed_), key_);
    }

    void insert(SortedMap& map, std::size_t row)
    {
        pack(row);
        const std::uint64_t number = map.nextNumber();
        appendSortable(top_.newestFirst ? ~number : number, key_);
        map.put(key_, packed_);
        if (top_.perWindow) ++work_.fates.held;
    }

    void retract(SortedMap& map, std::size_t row)
    {
        pack(row);
        Bytes found;
        map.scan(key_, [this, &found](BytesView key, BytesView packed) {
            if (packed == packed_) found = key;
            return found.empty() && key.starts_with(key_);
        });
        if (found.empty())
            ++work_.unmatched;
        else
            map.erase(found);
        if (top_.perWindow && !found.empty()) ++work_.fates.released;
    }

    void applyChanges(SortedMap& map, RowList rows)
    {
        for (RankedRow& row : before_) {
            row.key = work_.values.keep(row.key);
            row.packed = work_.values.keep(row.packed);
        }
        for (const std::uint32_t row : rows)
            if (!dropsAsLate(row)) input_.retracts[row] != 0 ? retract(map, row) : insert(map, row);
        read(map, after_);
        emitDifference();
    }

    // The new rows that may enter the ranking, in order.
    void findCandidates(RowList rows)
    {
        const bool full = !before_.empty() && before_.back().rank == top_.limit;
        candidates_.clear();
        for (const std::uint32_t row : rows)
            if (!dropsAsLate(row) && (!full || orderOf(row) <= before_.back().order))
                candidates_.push_back(row);
        const auto earlier = [this](std::uint32_t a, std::uint32_t b) {
            const int order = orderOf(a).compare(orderOf(b));
            return order != 0 ? order < 0 : top_.newestFirst ? b < a : a < b;
        };
        if (top_.kind == RankKind::kRowNumber && candidates_.size() > top_.limit) {
            std::nth_element(candidates_.data(), candidates_.data() + top_.limit,
                             candidates_.data() + candidates_.size(), earlier);
            candidates_.resize(top_.limit);
        }
        std::sort(candidates_.begin(), candidates_.end(), earlier);
    }

    void applyInserts(SortedMap& map, RowList rows)
    {
        const std::uint64_t lateBefore = work_.late;
        findCandidates(rows);
        work_.fates.skipped += rows.size() - (work_.late - lateBefore) - candidates_.size();
        if (candidates_.empty()) return;
        after_.clear();
        std::size_t kept = 0;
        std::size_t added = 0;
        while (kept < before_.size() || added < candidates_.size()) {
            const int order = kept == before_.size() ? -1
                              : added == candidates_.size()
                                  ? 1
                                  : orderOf(candidates_[added]).compare(before_[kept].order);
            const bool isNew = order < 0 || (order == 0 && top_.newestFirst);
            if (!extend(after_, isNew ? RankedRow{orderOf(candidates_[added]), candidates_[added]}
                                      : before_[kept]))
                break;
            ++(isNew ? added : kept);
        }
        emitDifference();
        const auto displaced = std::span(before_).subspan(kept);
        const std::size_t neverEmitted = top_.perWindow ? displaced.size() : 0;
        work_.fates.skipped += candidates_.size() - added + neverEmitted;
        work_.fates.released += neverEmitted;
        for (RankedRow& row : displaced)
            row.key = work_.values.keep(row.key);
        for (std::size_t i = 0; i < added; ++i)
            insert(map, candidates_[top_.newestFirst ? added - 1 - i : i]);
        for (const RankedRow& row : displaced)
            map.erase(row.key);
    }

    void emitDifference()
    {
        if (top_.perWindow) return;
        emitMissing(before_, after_, true);
        emitMissing(after_, before_, false);
    }

    // The rows of `ranking` that `other` lacks. Stored rows are in the order of their keys in both.
    void emitMissing(const Ranking& ranking, const Ranking& other, bool retraction)
    {
        auto match = other.begin();
        for (const RankedRow& row : ranking) {
            while (match != other.end() && match->key < row.key)
                ++match;
            const bool same = match != other.end() && match->key == row.key
                              && match->packed == row.packed
                              && (!top_.emitsRank || match->rank == row.rank);
            if (!same) emit(row, retraction);
        }
    }

    void emit(const RankedRow& row, bool retraction)
    {
        RowBatch& out = work_.out;
        const bool stored = row.row == RankedRow::kStored;
        if (stored) {
            BytesView packed = work_.values.keep(row.packed);
            unpackRow(packed, std::span(out.columns).first(settings_.columns.size()));
        } else {
            for (const std::size_t i : settings_.columns)
                out.columns[i].append(input_.columns[i], row.row);
        }
        work_.budget.bytes += row.key.size() + row.packed.size();
        if (top_.emitsRank) out.columns.back().cells.push_back(static_cast<std::int64_t>(row.rank));
        out.endRow(retraction, stored ? origin_ : input_.origins[row.row], slot_);
    }

    const TopSettings& settings_;
    const TopOperator& top_;
    StageWork& work_;
    const RowBatch& input_;
    Bytes orders_;
    std::vector<std::size_t> orderEnds_;
    // Of the current key.
    std::uint32_t slot_ = 0;
    std::uint64_t origin_ = 0;
    Ranking before_;
    Ranking after_;
    std::vector<std::uint32_t> candidates_;
    Bytes key_;
    Bytes packed_;
};

class TopRows final : public StageOperator {
public:
    TopRows(const TopOperator& top, const StageInput& input)
        : settings_{top, input, allColumns(input.columns.size()),
                    input.retracts && !top.order.empty()}
    {
    }

    void apply(std::span<RowBatch> sides, StageWork& work) const override
    {
        FS_CHECK(sides.size() == 1);
        TopRun(settings_, work, sides.front()).apply();
    }
    void onTimer(KeyEntry& entry, std::int64_t /*timerMs*/, StageWork& work) const override
    {
        TopRun(settings_, work, RowBatch()).close(Bytes(entry.key()));
    }
    void emitRowsOf(BytesView key, StageWork& work) const override
    {
        TopRun(settings_, work, RowBatch()).emitRanking({work.state, key, keyHash(key)}, key);
    }
    void forget(BytesView key, StageWork& work) const override
    {
        SortedMap(work.state, key, keyHash(key)).clear();
    }

private:
    TopSettings settings_;
};

}  // namespace

MadeOperator makeTopOperator(const Stage& stage, const TopOperator& operation)
{
    if (operation.perWindow && !stage.inputs.front().timeColumn) return missingTimeColumn(stage);
    return std::unique_ptr<StageOperator>(std::make_unique<TopRows>(operation, unitedInput(stage)));
}

}  // namespace foreshard::sql
