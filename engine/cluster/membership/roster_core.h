#pragma once
// The rules of a cluster's roster: who may change it, and what follows from it. Pure.
#include "engine/common/base/result.h"
#include "engine/common/model/cluster.h"
#include "engine/common/model/peer_key.h"

#include <string>
#include <string_view>
#include <vector>

namespace foreshard {

// Each takes a connection of the 128 that a machine with kControl has.
inline constexpr std::size_t kMachinesMax = 100;
inline constexpr std::size_t kControlMachinesMax = 9;
inline constexpr std::size_t kInvitationsMax = 16;

// "control,edge,node". kEdge brings kControl along. kInvalid names the word.
Result<MachineRoles> parseRoles(std::string_view text);
std::string rolesText(MachineRoles roles);

// Null: there is none.
const Machine* machineNamed(const Roster& roster, std::string_view name);
const Machine* machineWithKey(const Roster& roster, std::string_view key);
const Machine* machineOfNode(const Roster& roster, NodeId node);
std::size_t countOf(const Roster& roster, MachineRole role);
// An edge; in a partitioned cluster, any control machine.
bool mayLead(const Roster& roster, const Machine& machine);

// A roster with `first` as its one machine; the rest is taken from `blank`.
Result<Roster> founded(Roster blank, Machine first);
// The next version, or the same one when the wish holds already. `asker`: the key that the network
// has proven. kReadOnly: it may not; kInvalid, kBusy, kNotFound say why not.
Result<Roster> changed(Roster roster, const std::string& asker, const RosterWish& wish,
                       WallMillis now);

// Without what may hold passwords, unless `machine` has kControl; null: it is none of the roster.
Roster seenBy(Roster roster, const Machine* machine);
// Whom a machine lets in for the cluster's sake.
std::vector<PeerKey> keysOf(const Roster& roster);

}  // namespace foreshard
