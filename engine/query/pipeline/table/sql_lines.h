#pragma once
// Finds the lines of a job's SQL that its stages and function calls come from. A stored plan has no
// positions, so they are derived from its text. Pure.
#include "engine/common/model/status/stage_snapshot.h"

namespace foreshard::sql {

// A stage gets the first line of the statement that defines the first output which it feeds.
void locateStages(std::string_view text, std::vector<StageSnapshot>& stages);
// The calls of the functions that the text creates, in its order.
std::vector<FunctionUse> locateFunctionCalls(std::string_view text);

}  // namespace foreshard::sql
