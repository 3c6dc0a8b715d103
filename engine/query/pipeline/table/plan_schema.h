#pragma once
// The StreamSchema that runs a plan. Pure.
#include "engine/common/model/rows/record.h"
#include "engine/query/pipeline/plan.h"

namespace foreshard::sql {

// `sources` has the URI and dialect options of each of Plan::sources; names and time fields come
// from the plan. `idleMs`: see Job.
StreamSchema schemaOfPlan(const Plan& plan, std::vector<NamedSource> sources,
                          std::int64_t idleMs = 0);

}  // namespace foreshard::sql
