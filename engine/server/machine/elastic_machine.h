#pragma once
// An elastic machine (`serve --join`) is a node that belongs to its cluster only while it runs.
// Every call blocks.
#include "engine/common/base/log.h"
#include "engine/server/machine/machine_folder.h"

#include <functional>

namespace foreshard {

// Retries while no leader answers or the name is in use. A machine that has joined before falls
// back on its stored membership, because its token may have expired. False: `stopAsked`.
Result<bool> joinElastic(const MachineFolder& folder, const std::string& token, Machine machine,
                         const std::function<bool()>& stopAsked, const LogSink& log);
void leaveElastic(const MachineFolder& folder, const Membership& membership, const LogSink& log);

// On the leader: returns a file with a token for the node role that is valid for at least 12 hours.
Result<std::string> provisionerTokenFile(const MachineFolder& folder);

}  // namespace foreshard
