#pragma once
// Shows a view as it would be if the input ended now, by closing the windows in copies of the
// state.
#include "engine/query/pipeline/stage/compiled_plan.h"

namespace foreshard::sql {

// See CompiledJob::closeOpenWindows(). kInvalid: a shuffle or a lookup follows a window.
Status closeOpenWindows(
    const CompiledPlan& plan, KeyedState& state, std::uint32_t stage,
    const std::function<Result<std::unique_ptr<KeyedState>>(std::uint32_t)>& stateOf);

}  // namespace foreshard::sql
