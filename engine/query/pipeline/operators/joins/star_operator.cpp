// Joins facts with several small tables. A fact is looked up in each table and appended to a log.
// A table's row finds the earlier facts through an index, which lists only the unmatched facts
// until a key of that table gets a second row or loses one.
#include "engine/common/base/mutant.h"
#include "engine/query/pipeline/operators/aggregation/key_groups.h"
#include "engine/query/pipeline/operators/joins/fact_log.h"
#include "engine/query/pipeline/operators/joins/star_matches.h"
#include "engine/query/pipeline/operators/operator_kinds.h"
#include "engine/query/pipeline/star_join.h"

#include <algorithm>
#include <deque>
#include <utility>

namespace foreshard::sql {
namespace {

using Extent = IndexExtent::Kind;

// The steps of a budget for a fact that is read back. Its page stays in memory during the frame.
constexpr std::size_t kStepsPerStoredFact = 256;
constexpr std::size_t kStepsPerIndexedFact = 64;
constexpr std::size_t kFactsReadAtOnce = 256;

struct StarSettings {
    Fields factColumns;
    std::vector<StarTableLayout> tables;
};

class StarRun {
public:
    StarRun(const StarSettings& star, StageWork& work) : star_(star), work_(work) {}

    void addFacts(const RowBatch& facts)
    {
        StarMatches matches(star_.tables, facts, work_);
        const PackedRows packed(facts, allColumns(facts.columns.size()), 0);
        for (std::uint32_t row = 0; row < facts.size(); ++row) {
            if (defers(0, row)) continue;
            RowProgress progress = std::exchange(work_.budget.progress, {});
            matches.lookUp(row);
            if (matches.emit(progress.position))
                store(matches, packed[row], logOf(facts.slots[row]));
            else
                interrupt(0, row, progress);
        }
        matches.flush();
    }

    void changeTable(std::size_t index, const RowBatch& rows)
    {
        const StarTableLayout& table = star_.tables[index];
        const auto side = static_cast<std::uint8_t>(index + 1);
        const KeyGroups groups(rows, table.key, tagOfTableRows(index));
        PackedRows packed(rows, allColumns(rows.columns.size()), table.rows.headBytes);
        for (std::uint32_t row = 0; row < rows.size(); ++row) {
            if (defers(side, row)) continue;
            const auto isNull = [&](std::size_t i) { return rows.columns[i].isNullAt(row); };
            if (std::ranges::any_of(table.key, isNull)) {
                ++work_.fates.skipped;
                continue;
            }
            const std::size_t group = groups.groupOfRow()[row];
            groups.prefetchAfter(group, work_.state.table());
            TableRow change{index,
                            groups.key(group),
                            groups.hash(group),
                            JoinRow::begin(packed.headOf(row), packed[row].size(), 0, table.rows),
                            rows.retracts[row] != 0,
                            rows.origins[row],
                            std::exchange(work_.budget.progress, {})};
            if (!apply(change, logOf(rows.slots[row]))) interrupt(side, row, change.progress);
        }
    }

private:
    struct TableRow {
        std::size_t table = 0;
        BytesView key;
        std::uint64_t hash = 0;
        JoinRow row;
        bool isRetraction = false;
        std::uint64_t origin = 0;
        RowProgress progress;  // the position in the key's index, and that fact's next combination
    };

    bool defers(std::uint8_t side, std::uint32_t row)
    {
        if (work_.budget.deferred.empty() && !work_.budget.isSpent()) return false;
        work_.budget.deferred.push_back({side, row});
        return true;
    }

    void interrupt(std::uint8_t side, std::uint32_t row, RowProgress progress)
    {
        work_.budget.progress = progress;
        work_.budget.deferred.push_back({side, row});
    }

    FactLog& logOf(std::uint32_t slot)
    {
        const auto known = std::ranges::find(slots_, slot);
        if (known != slots_.end()) return logs_[static_cast<std::size_t>(known - slots_.begin())];
        slots_.push_back(slot);
        return logs_.emplace_back(work_.state, slot, star_.tables.size());
    }

    // A table that retracts is expected to change, so its index lists all facts from the start.
    Extent extentOf(const FactLog& log, std::size_t table) const
    {
        const Extent stored = log.extent(table).kind;
        return stored == Extent::kUnmatched && star_.tables[table].rows.hashed ? Extent::kAll
                                                                               : stored;
    }

    void store(const StarMatches& matches, BytesView packed, FactLog& log)
    {
        for (std::size_t i = 0; i < star_.tables.size(); ++i) {
            if (matches.hasMatch(i) || star_.tables[i].isOuter || !matches.hasNullKey(i)) continue;
            ++work_.fates.skipped;
            return;
        }
        const FactPlace place = log.append(packed);
        for (std::size_t i = 0; i < star_.tables.size(); ++i) {
            const Extent extent = extentOf(log, i);
            if (matches.hasMatch(i) ? extent == Extent::kAll
                                    : extent != Extent::kNone && !matches.hasNullKey(i))
                FactIndex(work_.state, matches.keyIn(i)).append(place);
        }
    }

    // False: the budget is spent.
    bool completeIndex(FactLog& log, std::size_t table)
    {
        const ColumnList& columns = star_.tables[table].factKey;
        IndexExtent extent = log.extent(table);
        RowBatch fact(star_.factColumns);
        Bytes key;
        for (; extent.completePages < log.pages(); ++extent.completePages) {
            if (work_.budget.isSpent()) break;
            const BytesView page = log.page(extent.completePages);
            for (BytesView rest = page; !rest.empty(); fact.clear()) {
                const FactPlace place =
                    FactPlace{extent.completePages} << 32U | (page.size() - rest.size());
                unpackRow(rest, fact.columns);
                work_.budget.steps += kStepsPerIndexedFact;
                const auto isNull = [&](std::size_t i) { return fact.columns[i].isNullAt(0); };
                if (std::ranges::any_of(columns, isNull)) continue;
                beginKey(key, log.slot(), tagOfTableRows(table));
                packRow(fact, 0, columns, key);
                FactIndex(work_.state, key).append(place);
            }
        }
        if (extent.completePages == log.pages()) extent = {Extent::kAll};
        log.setExtent(table, extent);
        return extent.kind == Extent::kAll;
    }

    RowBatch readFacts(const FactLog& log, const FactIndex& index, const TableRow& change)
    {
        RowBatch facts(star_.factColumns);
        const std::uint64_t first = change.progress.position;
        const std::uint64_t end = std::min(index.size(), first + kFactsReadAtOnce);
        for (std::uint64_t position = first; position < end; ++position) {
            const FactPlace place = index.at(position);
            BytesView packed = log.page(static_cast<std::uint32_t>(place >> 32U))
                                   .substr(static_cast<std::uint32_t>(place));
            unpackCopiedRows({&packed, 1}, facts.columns, work_.values.texts);
            facts.endRow(false, change.origin, log.slot());
        }
        return facts;
    }

    // False: the budget is spent.
    bool meetFacts(TableRow& change, const FactLog& log, bool isOnlyRow)
    {
        const FactIndex index(work_.state, change.key);
        const StarMatches::Change seen{change.table, change.row.packed(), change.isRetraction,
                                       isOnlyRow && star_.tables[change.table].isOuter};
        RowProgress& progress = change.progress;
        while (progress.position < index.size() && !work_.budget.isSpent()) {
            const RowBatch facts = readFacts(log, index, change);
            StarMatches matches(star_.tables, facts, work_);
            for (std::uint32_t fact = 0; fact < facts.size(); ++fact) {
                matches.lookUp(fact, change.table);
                auto next = static_cast<std::uint64_t>(progress.matches);
                const bool isDone = matches.emit(next, &seen);
                progress.matches = isDone ? 0 : static_cast<std::int64_t>(next);
                if (!isDone) break;
                ++progress.position;
                work_.budget.steps += kStepsPerStoredFact;
            }
            matches.flush();
        }
        return progress.position >= index.size();
    }

    // Whether the key has more rows than `count`.
    bool hasMoreRows(const TableRow& change, std::uint32_t count)
    {
        const JoinLayout& layout = star_.tables[change.table].rows;
        const KeyEntry* const head = work_.state.find(change.key, change.hash);
        if (head == nullptr) return false;
        if (count == 0) return EntryStore::word(*head) != 0 || !EntryStore::bytes(*head).empty();
        JoinRows(work_.state, change.key, change.hash, layout).listEntries(entries_);
        std::uint64_t rows = 0;
        for (const KeyEntry* const entry : entries_) {
            JoinRow::forEach(EntryStore::bytes(*entry), layout,
                             [&rows](JoinRow row) { rows += row.copies(); });
            if (rows > count) return true;
        }
        return false;
    }

    // False: the budget is spent, and the table is unchanged.
    bool apply(TableRow& change, FactLog& log)
    {
        const StarTableLayout& table = star_.tables[change.table];
        const bool hasOthers =
            change.isRetraction ? !table.isOuter || hasMoreRows(change, 1) : hasMoreRows(change, 0);
        const Extent extent = extentOf(log, change.table);
        const bool lacksFacts =
            extent == Extent::kNone
            || (extent == Extent::kUnmatched && hasOthers && !mutant(Mutant::kKeepPartialIndex));
        if (lacksFacts && !completeIndex(log, change.table)) return false;
        JoinRows stored(work_.state, change.key, change.hash, table.rows);
        if (!table.rows.hashed) {
            if (!meetFacts(change, log, !hasOthers)) return false;
            stored.append(change.row.all());
            return true;
        }
        KeyEntry& entry = stored.entryFor(change.row.packed());
        const bool isApplied = applyHashed(change, log, EntryStore::bytesToWrite(entry), hasOthers);
        stored.dropIfEmpty(entry);
        return isApplied;
    }

    bool applyHashed(TableRow& change, const FactLog& log, Bytes& rows, bool hasOthers)
    {
        std::optional<JoinRow> found;
        JoinRow::forEach(rows, star_.tables[change.table].rows, [&](JoinRow one) {
            if (one.packed() == change.row.packed()) found = one;
        });
        if (change.isRetraction && !found) {
            ++work_.unmatched;
            return true;
        }
        if (!meetFacts(change, log, !hasOthers)) return false;
        if (!found)
            rows += change.row.all();
        else if (!change.isRetraction || found->copies() > 1)
            found->setCopies(change.isRetraction ? found->copies() - 1 : found->copies() + 1);
        else
            rows.erase(static_cast<std::size_t>(found->all().data() - rows.data()),
                       found->all().size());
        return true;
    }

    const StarSettings& star_;
    StageWork& work_;
    std::vector<std::uint32_t> slots_;  // of logs_
    std::deque<FactLog> logs_;
    std::vector<KeyEntry*> entries_;
};

class StarJoin final : public StageOperator {
public:
    explicit StarJoin(StarSettings settings) : star_(std::move(settings)) {}

    void apply(std::span<RowBatch> sides, StageWork& work) const override
    {
        FS_CHECK(sides.size() == star_.tables.size() + 1);
        StarRun run(star_, work);
        // The facts come last, so that fewer of them are unmatched at first.
        for (std::size_t table = 0; table < star_.tables.size(); ++table)
            if (sides[table + 1].size() > 0) run.changeTable(table, sides[table + 1]);
        if (sides.front().size() > 0) run.addFacts(sides.front());
    }

private:
    StarSettings star_;
};

Bytes packedNulls(const Fields& fields)
{
    RowBatch row(fields);
    for (Column& column : row.columns)
        column.appendNull();
    Bytes packed;
    packRow(row, 0, allColumns(fields.size()), packed);
    return packed;
}

}  // namespace

MadeOperator makeStarJoin(const Stage& stage, const StarJoinOperator& operation)
{
    StarSettings star{inputOfSide(stage, 0).columns, {}};
    for (const StarTable& table : operation.tables) {
        const std::size_t side = star.tables.size() + 1;
        const StageInput& input = inputOfSide(stage, side);
        const bool retracts = std::ranges::any_of(stage.inputs, [side](const StageInput& one) {
            return one.side == side && one.retracts;
        });
        JoinLayout rows = JoinLayout::of(retracts, false, false);
        rows.hashed = retracts;
        rows.growsPages = true;
        star.tables.push_back({table.factKey, input.key, input.columns,
                               firstColumnOfSide(stage, side), rows, table.isOuter,
                               packedNulls(input.columns)});
    }
    return std::unique_ptr<StageOperator>(std::make_unique<StarJoin>(std::move(star)));
}

}  // namespace foreshard::sql
