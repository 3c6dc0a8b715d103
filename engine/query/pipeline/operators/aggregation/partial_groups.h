#pragma once
// Pre-aggregation. A partial row ends with a number of rows (negative for retractions) and their
// stored accumulators. Before a shuffle, it begins with the key, and a time of the pane if the
// aggregate has a window. A worker's partial row begins with the input's columns, of which only
// the key and the time are set, and the origins of its rows.
#include "engine/query/pipeline/operators/aggregation/row_groups.h"
#include "engine/query/pipeline/operators/operator_kinds.h"
#include "engine/query/pipeline/stage_frame.h"

namespace foreshard::sql {

// Whether partial rows give exactly the results that these inputs give.
bool canPreaggregate(const GroupOperator& group, const std::vector<StageInput>& inputs);
// Makes `sender`, which passes rows through, emit partial rows, and `group` merge them.
void splitAggregate(Stage& sender, StageInput& received, GroupOperator& group);

MadeOperator makePartialGroups(const Stage& stage, const GroupOperator& operation);

// Replaces rows on their way into `stage` by partial rows, if that leaves far fewer of them and
// changes no result. Their texts live in `values`.
void preaggregate(const Stage& stage, const StageInput& input, RowBatch& rows,
                  ValueContext& values);
// Some rows of a batch, and the groups of all its rows.
struct GroupedRows {
    const RowGroups& groups;
    RowList rows;
};
// The same for rows that are already grouped by the key of the stage's only input, which has no
// time. Nothing if too many partial rows would remain.
std::optional<RowBatch> partialRowsOf(const Stage& stage, const RowBatch& rows, GroupedRows of,
                                      ValueContext& values);
inline bool isPreaggregated(const RowBatch& rows, const StageInput& input)
{
    return rows.columns.size() == input.columns.size() + kPreaggregateTypes.size();
}
// One row for each row that went into the partial rows, with the key, time and origin.
RowBatch membersOfPartials(const RowBatch& partials);

inline std::int64_t rowsOfPartial(const RowBatch& partials, std::size_t row)
{
    return partials.columns[partials.columns.size() - 2].cells[row];
}
// The rows of the query that these input rows stand for, which may be partial rows or seeds.
std::uint64_t representedRows(const Stage& stage, const StageInput& input, const RowBatch& rows);
inline BytesView callsOfPartial(const RowBatch& partials, std::size_t row)
{
    return partials.columns.back().texts[row];
}

}  // namespace foreshard::sql
