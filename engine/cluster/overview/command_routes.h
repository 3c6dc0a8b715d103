#pragma once
// Divides a command that has the cluster's numbers among the partitions, and combines their
// replies. Pure.
#include "engine/common/model/command.h"
#include "engine/common/model/status/snapshot.h"

#include <map>

namespace foreshard {

using CommandRoutes = std::map<std::uint32_t, CommandBody>;  // by partition
using PartitionReplies = std::map<std::uint32_t, CommandReply>;

// False: the command is for the coordinator, or needs --partition.
bool isRouted(const CommandBody& body);
// Never empty. REQUIRES: isRouted(body), and `status` has the partitions' details.
Result<CommandRoutes> routeCommand(const CommandBody& body, const ClusterSnapshot& status);
// The plan that an undo or a cancel refers to; 0: none.
LogIndex planNamedBy(const CommandBody& body, const ClusterSnapshot& status);
// Succeeds if all have. REQUIRES: there is at least one.
CommandReply combineReplies(PartitionReplies replies);

}  // namespace foreshard
