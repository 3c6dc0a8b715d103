// Keeps the rows that a lookup has made of each row, so that a retraction withdraws the same ones.
#include "engine/query/pipeline/operators/aggregation/key_groups.h"
#include "engine/query/pipeline/operators/operator_kinds.h"
#include "engine/query/pipeline/operators/sort_key.h"
#include "engine/query/pipeline/operators/sorted_map.h"

namespace foreshard::sql {
namespace {

class LookedUpRows final : public StageOperator {
public:
    explicit LookedUpRows(const StageInput& input)
        : key_(input.key), columns_(allColumns(input.columns.size()))
    {
    }

    void apply(std::span<RowBatch> sides, StageWork& work) const override
    {
        FS_CHECK(sides.size() == 1);
        const RowBatch& rows = sides.front();
        const KeyGroups groups(rows, key_, 0);
        Bytes place;
        Bytes packed;
        for (std::size_t group = 0; group < groups.size(); ++group) {
            groups.prefetchAfter(group, work.state.table());
            SortedMap kept(work.state, groups.key(group), groups.hash(group));
            for (const std::uint32_t row : groups.rows(group)) {
                if (rows.retracts[row] != 0) {
                    retractNewest(kept, rows, row, work);
                    continue;
                }
                place.clear();
                appendSortable(kept.nextNumber(), place);
                packed.clear();
                packRow(rows, row, columns_, packed);
                kept.put(place, packed);
                work.out.append(rows, {&row, 1});
            }
        }
    }

private:
    // The matches of one insertion are adjacent, and their last column counts up from 0 or 1.
    static void retractNewest(SortedMap& kept, const RowBatch& rows, std::uint32_t cause,
                              StageWork& work)
    {
        std::vector<Bytes> places;
        kept.scanBack(std::nullopt, [&](BytesView place, BytesView stored) {
            places.emplace_back(place);
            BytesView packed = work.values.keep(stored);
            unpackRow(packed, work.out.columns);
            work.out.endRow(true, rows.origins[cause], rows.slots[cause]);
            return work.out.columns.back().cells.back() > 1;
        });
        if (places.empty()) ++work.unmatched;
        for (const Bytes& place : places)
            kept.erase(place);
    }

    ColumnList key_;
    ColumnList columns_;
};

}  // namespace

MadeOperator makeRecallOperator(const Stage& stage)
{
    return std::unique_ptr<StageOperator>(std::make_unique<LookedUpRows>(stage.inputs.front()));
}

}  // namespace foreshard::sql
