#pragma once
// A plan reads only the columns that it uses. These functions let the stages of two plans read one
// source table. Pure.
#include "engine/common/base/result.h"
#include "engine/query/pipeline/plan.h"

namespace foreshard::sql {

// Whether an input of the `stored` table gets the same rows under the `wanted` definition.
bool canStillRead(const StageInput& input, const SourceTable& stored, const SourceTable& wanted);

// `wanted` with the columns of `stored` that its `readers` use. REQUIRES: canStillRead().
SourceTable mergeTables(const SourceTable& stored, const std::vector<const StageInput*>& readers,
                        const SourceTable& wanted);

// Makes an input of the table `own` read the table `merged`.
Status readMergedTable(StageInput& input, const SourceTable& own, const SourceTable& merged);

}  // namespace foreshard::sql
