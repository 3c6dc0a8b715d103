#pragma once
// Answers InvitationCommand, and lists the invitations in the cluster's status.
#include "engine/cluster/partition/coordinator/coordinator_service.h"

namespace foreshard {

std::unique_ptr<CoordinatorService> makeInvitationService(const CoordinatorPort& port);

}  // namespace foreshard
