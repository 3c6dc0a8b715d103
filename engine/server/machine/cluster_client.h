#pragma once
// What `foreshard cluster` asks of a running cluster. Each call waits, and has a network of its
// own.
#include "engine/server/machine/machine_folder.h"
#include "engine/server/machine/token.h"
#include "engine/common/model/command.h"
#include "engine/common/model/status/snapshot.h"

namespace foreshard {

// Asks all edges of `roster` with the key in `keys`, until the one that leads answers. Gives the
// roster as it is then. kTimeout: none did; the wish may hold all the same, and may be repeated.
Result<Roster> askLeader(const KeyFolder& keys, const Roster& roster, const RosterWish& wish,
                         Nanos patience);
// `machine` gets its key here, unless it has one.
Result<Membership> joinCluster(const MachineFolder& folder, const Token& token, Machine machine,
                               Nanos patience);
// By way of the `serve` that runs in the folder. An empty `job` is the folder's own. kTimeout.
Result<ClusterSnapshot> askStatus(const MachineFolder& folder, Nanos patience,
                                  const std::string& job = {});
// Likewise, for a command that may be repeated. Repeats it while the leader answers kBusy.
Status tellLeader(const MachineFolder& folder, const Command& command, Nanos patience);
// Of any engine. `endpoints` may be a list; `keys`: a KeyFolder, or empty. kTimeout.
Result<ClusterSnapshot> askStatusAt(const std::string& endpoints, const std::string& keys,
                                    Nanos patience, const std::string& job = {});

}  // namespace foreshard
