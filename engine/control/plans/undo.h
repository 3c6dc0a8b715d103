#pragma once
// What takes a change of the shard map back. A move is undone by the move back, a split by the
// merge and a merge by the split at the old border, with the exact slots and nodes there were; only
// a shard that was ended gets a new number. A plan of several steps is undone from its last one on.
// Pure.
#include "engine/control/view/control_view.h"
#include "engine/common/model/command.h"

#include <vector>

namespace foreshard {

// The steps that undo `plan`; an error says why none can, or not now. REQUIRES: it is no step of
// another plan.
Result<std::vector<PlanStep>> inverseOf(const ControlView& view, const PlanRecord& plan);
struct Undoing {
    LogIndex plan = 0;
    std::vector<PlanStep> steps;
};
// The same by number; 0: the newest that can be undone, is not undone yet and undoes nothing
// itself. kNotFound when there is none.
Result<Undoing> undoingOf(const ControlView& view, LogIndex plan);

// The command that makes this one step.
CommandBody commandOf(const PlanStep& step);

}  // namespace foreshard
