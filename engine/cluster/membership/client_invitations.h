#pragma once
// The rules for Roster::clients: the consoles that may connect to the machines' own addresses.
// Pure.
#include "engine/common/model/cluster.h"

namespace foreshard {

inline constexpr std::size_t kClientInvitationsMax = 64;
inline constexpr std::size_t kClientMessageBytesMax = 1U << 20U;

// Adds the invitation, or without a key revokes that of its name. May be repeated.
Status changeClients(Roster& roster, const ClientInvitation& change);
std::string describeClientChange(const ClientInvitation& change);
Status checkIsInvited(const Roster& roster, const std::string& name);

// The network name `from` with the name and role of its invitation; nothing if it has none.
std::optional<std::string> invitedClientName(const Roster& roster, const std::string& from);

}  // namespace foreshard
