#pragma once
// A function stage runs the Lua calls of one input of a later stage, its reader, so that shards
// and not the edge do that work (docs/internals/stages.md). Pure.
#include "engine/query/pipeline/plan.h"

namespace foreshard::sql {

// A node answers nothing while it applies a frame. Stored cuts depend on this number.
inline constexpr std::size_t kFunctionFrameRowsMax = 128;

bool isFunctionStage(const Stage& stage);
bool dependsOnRowOrder(const Aggregation& call);

struct FunctionReader {
    const Stage& stage;
    const StageInput& input;
};
// REQUIRES: Plan::stages[index] is a function stage.
FunctionReader readerOfFunctions(const Plan& plan, std::size_t index);

// With the calls back in their readers' inputs. REQUIRES: the plan has no shuffle.
Plan withoutFunctionStages(Plan plan);

}  // namespace foreshard::sql
