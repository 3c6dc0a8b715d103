#include "engine/query/pipeline/operators/joins/star_matches.h"

#include "engine/common/model/rows/key_hashes.h"
#include "engine/query/pipeline/operators/aggregation/key_groups.h"
#include "engine/query/pipeline/operators/joins/fact_log.h"

#include <algorithm>

namespace foreshard::sql {

StarMatches::StarMatches(std::span<const StarTableLayout> tables, const RowBatch& facts,
                         StageWork& work)
    : layouts_(tables), facts_(facts), work_(work), choices_(tables.size())
{
    tables_.reserve(tables.size());
    for (const StarTableLayout& layout : tables) {
        const auto tag = static_cast<char>(tagOfTableRows(tables_.size()));
        Table& table = tables_.emplace_back(
            Table{PackedRows(facts, layout.factKey, kKeyHeadBytes), layout.nulls});
        for (std::size_t row = 0; row < facts.size(); ++row) {
            char* const head = table.keys.headOf(row);
            writeSlotPrefix(head, facts.slots[row]);
            head[kSlotPrefixBytes] = tag;
        }
        table.hashes = keyHashes(table.keys.all());
        table.emitted.reserve(facts.size());
    }
    emittedFacts_.reserve(facts.size());
}

void StarMatches::lookUp(std::uint32_t fact, std::size_t skippedTable)
{
    fact_ = fact;
    for (std::size_t i = 0; i < tables_.size(); ++i) {
        if (i == skippedTable) continue;
        Table& table = tables_[i];
        const JoinLayout& layout = layouts_[i].rows;
        prefetchEntries(std::span(table.hashes).subspan(fact), work_.state.table());
        table.rows.clear();
        const auto list = [&](const KeyEntry* entry) {
            JoinRow::forEach(EntryStore::bytes(*entry), layout, [&table](JoinRow row) {
                for (std::uint32_t copies = row.copies(); copies > 0; --copies)
                    table.rows.push_back(row.packed());
            });
        };
        const KeyEntry* const head = work_.state.find(table.keys[fact], table.hashes[fact]);
        if (head == nullptr) continue;
        if (EntryStore::word(*head) == 0) {  // the key has no pages
            list(head);
            continue;
        }
        JoinRows(work_.state, table.keys[fact], table.hashes[fact], layout).listEntries(entries_);
        std::ranges::for_each(entries_, list);
    }
}

bool StarMatches::hasNullKey(std::size_t table) const
{
    return std::ranges::any_of(layouts_[table].factKey, [this](std::size_t column) {
        return facts_.columns[column].isNullAt(fact_);
    });
}

std::uint64_t StarMatches::countCombinations(const Change* change)
{
    std::uint64_t count = 1;
    for (std::size_t i = 0; i < tables_.size(); ++i) {
        const std::vector<BytesView>& rows = tables_[i].rows;
        choices_[i] = rows;
        if (change != nullptr && change->table == i)
            choices_[i] = {&change->packed, 1};
        else if (rows.empty() && layouts_[i].isOuter)
            choices_[i] = {&tables_[i].nulls, 1};
        if (__builtin_mul_overflow(count, choices_[i].size(), &count)) count = UINT64_MAX;
    }
    return count;
}

void StarMatches::add(std::uint64_t combination, bool isRetraction)
{
    std::size_t bytes = sizeof(std::int64_t) * facts_.columns.size();
    for (const Column& column : facts_.columns)
        if (column.type.isText()) bytes += column.texts[fact_].size();
    for (std::size_t i = 0; i < tables_.size(); ++i) {
        const std::span<const BytesView> rows = choices_[i];
        const BytesView row = rows.size() == 1 ? rows.front() : rows[combination % rows.size()];
        if (rows.size() > 1) combination /= rows.size();
        tables_[i].emitted.push_back(row);
        bytes += row.size();
    }
    emittedFacts_.push_back(fact_);
    work_.out.endRow(isRetraction, facts_.origins[fact_], facts_.slots[fact_]);
    work_.budget.bytes += bytes;
}

bool StarMatches::emit(std::uint64_t& next, const Change* change)
{
    for (const std::uint64_t count = countCombinations(change); next < count; ++next) {
        if (work_.budget.isSpent()) return false;
        if (change == nullptr || !change->replacesNulls) {
            add(next, change != nullptr && change->isRetraction);
            continue;
        }
        // The fact is never in the output both with the row and with NULLs.
        for (const bool isRetraction : {true, false}) {
            const bool hasRow = isRetraction == change->isRetraction;
            choices_[change->table] = {hasRow ? &change->packed : &tables_[change->table].nulls, 1};
            add(next, isRetraction);
        }
    }
    return true;
}

void StarMatches::flush()
{
    const std::span columns(work_.out.columns);
    for (std::size_t i = 0; i < facts_.columns.size(); ++i)
        columns[i].append(facts_.columns[i], emittedFacts_);
    emittedFacts_.clear();
    for (std::size_t i = 0; i < tables_.size(); ++i) {
        unpackCopiedRows(tables_[i].emitted,
                         columns.subspan(layouts_[i].firstOutput, layouts_[i].columns.size()),
                         work_.values.texts);
        tables_[i].emitted.clear();
    }
}

}  // namespace foreshard::sql
