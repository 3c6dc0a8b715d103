#pragma once
// The command that accepting a proposal would run. Pure.
#include "engine/common/model/command.h"
#include "engine/common/model/proposal.h"

#include <optional>

namespace foreshard::ui {

// A PlanCommand, IsolateCommand or StandbyCommand. Nothing for a proposal of an unknown kind.
std::optional<CommandBody> proposedCommand(const ProposalSnapshot& proposal);

}  // namespace foreshard::ui
