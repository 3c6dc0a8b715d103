#pragma once
// The gate's descriptions of drills and of the commands that change the whole job or cluster. Pure.
#include "engine/common/model/command.h"
#include "engine/common/model/status/snapshot.h"
#include "ui/bridge/commands/change_gate.h"

namespace foreshard::ui {

Change changeFor(const DrillCommand& drill, const ClusterSnapshot& snapshot);
Change changeFor(const PolicyCommand& policy, const ClusterSnapshot& snapshot);
Change changeFor(const BalanceCommand& balance, const ClusterSnapshot& snapshot);
Change changeFor(const MemberCommand& member, const ClusterSnapshot& snapshot);
Change changeFor(const TransferLeaderCommand& transfer, const ClusterSnapshot& snapshot);
Change changeFor(const ManageJobCommand& manage, const ClusterSnapshot& snapshot);
Change changeFor(const SetAsideCommand& setAside, const ClusterSnapshot& snapshot);
Change changeFor(const TestAlertCommand& test, const ClusterSnapshot& snapshot);
Change changeFor(const InvitationCommand& invitation, const ClusterSnapshot& snapshot);
Change changeFor(const InviteMachineCommand& invite, const ClusterSnapshot& snapshot);
Change changeFor(const RemoveMachineCommand& remove, const ClusterSnapshot& snapshot);
Change changeFor(const StopCommand& stop, const ClusterSnapshot& snapshot);
Change changeFor(const AutoscaleCommand& autoscale, const ClusterSnapshot& snapshot);
Change changeFor(const ExpectCommand& expect, const ClusterSnapshot& snapshot);
Change changeFor(const SeedLoadCommand& seed, const ClusterSnapshot& snapshot);

}  // namespace foreshard::ui
