#pragma once
// Pre-aggregation before a shuffle. A partial row has the key, a time of the pane if the aggregate
// has a window, the number of rows (negative for retractions), and their stored accumulators.
#include "engine/query/pipeline/operators/operator_kinds.h"

namespace foreshard::sql {

// Whether partial rows give exactly the results that these inputs give.
bool canPreaggregate(const GroupOperator& group, const std::vector<StageInput>& inputs);
// Makes `sender`, which passes rows through, emit partial rows, and `group` merge them.
void splitAggregate(Stage& sender, StageInput& received, GroupOperator& group);

MadeOperator makePartialGroups(const Stage& stage, const GroupOperator& operation);

inline std::int64_t rowsOfPartial(const RowBatch& partials, std::size_t row)
{
    return partials.columns[partials.columns.size() - 2].cells[row];
}
inline BytesView callsOfPartial(const RowBatch& partials, std::size_t row)
{
    return partials.columns.back().texts[row];
}

}  // namespace foreshard::sql
