#pragma once
// Operators that users write themselves: a Lua script, or a plug-in with a C interface.
#include "engine/common/env/env.h"
#include "engine/common/model/job/job.h"
#include "engine/query/state/keyed_operator.h"

#include <memory>
#include <string>

namespace foreshard {

// What a data directory keeps of an --operator. A script or plug-in is read and asked for its
// fields; any other operator is its text alone. kInvalid says what is wrong with it.
Result<OperatorText> describeOperator(Disk& disk, const std::string& text);

// REQUIRES: the plan is of a script or a plug-in. The operator may be used by any threads at once.
Result<std::unique_ptr<KeyedOperator>> makeUserOperator(const OperatorPlan& plan);

}  // namespace foreshard
