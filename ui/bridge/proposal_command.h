#pragma once
// The command that accepting a proposal would run. Pure.
#include "engine/model/command.h"
#include "engine/model/snapshot.h"

#include <optional>

namespace foreshard::ui {

// A PlanCommand, IsolateCommand or StandbyCommand. Nothing if the proposal is of an unknown kind,
// or names an unprintable key that `snapshot` does not list.
std::optional<CommandBody> proposedCommand(const ProposalSnapshot& proposal,
                                           const ClusterSnapshot& snapshot);

}  // namespace foreshard::ui
