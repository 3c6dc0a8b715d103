#include "ui/bridge/commands/proposal_command.h"

namespace foreshard::ui {

std::optional<CommandBody> proposedCommand(const ProposalSnapshot& proposal)
{
    if (!proposal.steps.empty()) return PlanCommand{proposal.steps};
    if (proposal.over > 0) return IsolateCommand{proposal.key, kAnyNode, proposal.over};
    // "standby 5 on"
    const auto wish = named<StandbyWish>(proposal.command.substr(proposal.command.rfind(' ') + 1));
    if (wish && proposal.shard != kNoShard) return StandbyCommand{proposal.shard, *wish};
    return std::nullopt;
}

}  // namespace foreshard::ui
