#pragma once
// How `results` sorts enums in a view without ORDER BY.
#include "engine/query/pipeline/plan.h"
#include "engine/query/pipeline/row_batch.h"
#include "engine/query/pipeline/scalar/foreign_types.h"

#include <algorithm>

namespace foreshard::sql {

// The plan's labels of a database enum may be outdated unless the view is ordered by that enum.
// Nothing: the view has no such column.
inline std::optional<RowBatch> withEnumsAsTexts(const RowBatch& batch, const Output& view)
{
    std::optional<RowBatch> retyped;
    for (std::size_t i = 0; i < batch.columns.size(); ++i) {
        if (foreignKindOf(batch.columns[i].type) != ForeignKind::kOpenEnum
            || std::ranges::count(view.order, i, &SortKey::column) > 0)
            continue;
        if (!retyped) retyped = batch;
        retyped->columns[i].type = {TypeKind::kText};
    }
    return retyped;
}

}  // namespace foreshard::sql
