#pragma once
// What a plan tells of its tables without a connector, whose rows clients push. Pure.
#include "engine/query/pipeline/plan.h"

#include <algorithm>

namespace foreshard::sql {

inline bool isPushed(const SourceTable& table) { return table.options.contains("whole-writes"); }

// Such a job knows at once whether its input is empty.
inline bool readsOnlyPushedTables(const Plan& plan)
{
    return !plan.sources.empty() && std::ranges::all_of(plan.sources, isPushed);
}

}  // namespace foreshard::sql
