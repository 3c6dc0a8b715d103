// Turns upserts and deletes by key into a changelog. A key's entry holds its packed row.
#include "engine/query/pipeline/operators/key_groups.h"
#include "engine/query/pipeline/operators/operator_kinds.h"

namespace foreshard::sql {
namespace {

class Upserts final : public StageOperator {
public:
    explicit Upserts(const StageInput& input)
        : key_(input.key), columns_(allColumns(input.columns.size()))
    {
    }

    void apply(std::span<RowBatch> sides, StageWork& work) const override
    {
        FS_CHECK(sides.size() == 1);
        const RowBatch& rows = sides.front();
        const KeyGroups groups(rows, key_, 0);
        Bytes packed;
        for (std::size_t group = 0; group < groups.size(); ++group) {
            groups.prefetchAfter(group, work.state.table());
            const RowList last = groups.rows(group).last(1);
            packed.clear();
            if (rows.retracts[last[0]] == 0) packRow(rows, last[0], columns_, packed);
            KeyEntry& entry = work.state.open(groups.key(group), groups.hash(group));
            Bytes& stored = EntryStore::bytesToWrite(entry);
            if (stored != packed) {
                emit(stored, true, rows, last[0], work);
                emit(packed, false, rows, last[0], work);
                stored = packed;
            }
            if (packed.empty()) work.state.erase(entry);
        }
    }

private:
    static void emit(BytesView packed, bool retraction, const RowBatch& rows, std::size_t cause,
                     StageWork& work)
    {
        if (packed.empty()) return;
        packed = work.values.keep(packed);
        unpackRow(packed, work.out.columns);
        work.out.endRow(retraction, rows.origins[cause], rows.slots[cause]);
    }

    ColumnList key_;
    ColumnList columns_;
};

}  // namespace

MadeOperator makeUpsertOperator(const Stage& stage, const UpsertOperator& /*operation*/)
{
    return std::unique_ptr<StageOperator>(std::make_unique<Upserts>(stage.inputs.front()));
}

}  // namespace foreshard::sql
