// Turns upserts and deletes by key into a changelog. A key's entry holds its packed row.
#include "engine/query/pipeline/change_rows.h"
#include "engine/query/pipeline/operators/aggregation/key_groups.h"
#include "engine/query/pipeline/operators/operator_kinds.h"

#include <algorithm>

namespace foreshard::sql {
namespace {

class Upserts final : public StageOperator {
public:
    Upserts(const StageInput& input, const UpsertOperator& operation)
        : key_(input.key),
          table_(operation.changes ? operation.changes->name : ""),
          fields_(input.columns),
          columns_(allColumns(input.columns.size())),
          placeholders_(operation.placeholders)
    {
    }

    void apply(std::span<RowBatch> sides, StageWork& work) const override
    {
        FS_CHECK(sides.size() == 1);
        RowBatch& rows = sides.front();
        const KeyGroups groups(rows, key_, 0);
        Bytes packed;
        for (std::size_t group = 0; group < groups.size(); ++group) {
            groups.prefetchAfter(group, work.state.table());
            const RowList last = groups.rows(group).last(1);
            KeyEntry& entry = work.state.open(groups.key(group), groups.hash(group));
            Bytes& stored = EntryStore::bytesToWrite(entry);
            packed.clear();
            if (rows.retracts[last[0]] == 0
                && fillUnchanged(rows, groups.rows(group), stored, work))
                packRow(rows, last[0], columns_, packed);
            if (stored != packed) {
                emit(stored, true, rows, last[0], work);
                emit(packed, false, rows, last[0], work);
                stored = packed;
            }
            if (packed.empty()) work.state.erase(entry);
        }
    }

    void emitRowsOf(BytesView key, StageWork& work) const override
    {
        appendCells(EntryStore::bytes(*work.state.find(key, keyHash(key))), work);
        work.out.endRow(false, work.lastOrigin, slotOfPrefix(key));
    }

private:
    // Debezium's flattened events keep their placeholders. Replaces those in the last of a key's
    // changes. False: no earlier row has the value.
    bool fillUnchanged(RowBatch& rows, RowList changes, BytesView stored, StageWork& work) const
    {
        for (const std::size_t i : columns_) {
            TextColumn& texts = rows.columns[i].texts;
            if (texts.empty() || !isPlaceholder(texts[changes.back()], placeholders_)) continue;
            const auto earlier = std::find_if(changes.rbegin(), changes.rend(), [&](auto row) {
                return rows.retracts[row] != 0 || !isPlaceholder(texts[row], placeholders_);
            });
            if (earlier == changes.rend() ? stored.empty() : rows.retracts[*earlier] != 0) {
                emitFault(rows, changes.back(), i, work);
                return false;
            }
            if (earlier != changes.rend()) {
                texts[changes.back()] = texts[*earlier];
                continue;
            }
            RowBatch old = rows.select({});
            BytesView packed = work.values.keep(stored);
            unpackRow(packed, old.columns);
            texts[changes.back()] = old.columns[i].texts.front();
        }
        return true;
    }

    void emitFault(const RowBatch& rows, std::size_t cause, std::size_t column,
                   StageWork& work) const
    {
        const std::string text =
            "table " + table_ + " cannot apply the change at record offset "
            + std::to_string(rows.origins[cause]) + ": column " + fields_[column].name
            + " has Debezium's placeholder, and its key has no earlier value: read the "
              "unflattened events, or set REPLICA IDENTITY FULL";
        work.values.tolerated.add(text);
        for (Column& one : work.out.columns)
            one.appendNull();
        work.out.columns.back().texts.back() = work.values.keep(text);
        work.out.endRow(false, rows.origins[cause], rows.slots[cause]);
    }

    void emit(BytesView packed, bool retraction, const RowBatch& rows, std::size_t cause,
              StageWork& work) const
    {
        if (packed.empty()) return;
        appendCells(packed, work);
        work.out.endRow(retraction, rows.origins[cause], rows.slots[cause]);
    }

    void appendCells(BytesView packed, StageWork& work) const
    {
        packed = work.values.keep(packed);
        unpackRow(packed, std::span(work.out.columns).first(columns_.size()));
        if (!placeholders_.empty()) work.out.columns.back().appendNull();
    }

    ColumnList key_;
    std::string table_;
    Fields fields_;
    ColumnList columns_;
    std::vector<std::string> placeholders_;
};

}  // namespace

MadeOperator makeUpsertOperator(const Stage& stage, const UpsertOperator& operation)
{
    if (operation.emitsVersions) return makeVersionsOperator(stage, operation);
    if (operation.changes && operation.placeholders.empty())
        return operation.changes->fixedColumns ? makeInsertOnlyOperator(stage, *operation.changes)
                                               : makeChangeOperator(stage, *operation.changes);
    return std::unique_ptr<StageOperator>(
        std::make_unique<Upserts>(stage.inputs.front(), operation));
}

}  // namespace foreshard::sql
