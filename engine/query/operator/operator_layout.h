#pragma once
// What a sink is told of the operators of a stream. Pure.
#include "engine/common/model/job/job.h"
#include "engine/common/model/rows/output_layout.h"
#include "engine/query/state/keyed_operator.h"

namespace foreshard {

// With `_` behind it where a sink has a column of that name already.
std::string nameInSink(const std::string& column);

// REQUIRES: `keyed` is what makeOperator() gives for the job.
OutputLayout layoutOf(const Job& job, const KeyedOperator& keyed);

}  // namespace foreshard
