#include "engine/server/partition/repairs.h"

#include "engine/connectors/broker/logs/open_logs.h"
#include "engine/connectors/repository/open_repository.h"
#include "engine/server/partition/partition_options.h"

namespace foreshard {
namespace {

RepairDriver::Options repairOptions(const MachineOptions& machine, const Roster& roster)
{
    RepairDriver::Options options;
    options.partitions = std::max(1U, roster.partitions);  // also during a conversion
    const std::string folder = generationFolder(machine.folder.path, roster);
    const std::uint64_t storage = storageOf(roster);
    options.endsFile = logEndsFile(folder);
    options.folderOf = [&machine, roster](std::uint32_t id) {
        return partitionFolder(machine.folder.path, roster, id);
    };
    // The stored roster has the current addresses and logins.
    options.openLogs = [&machine, storage]() -> Result<std::shared_ptr<BrokerLogs>> {
        FS_TRY(const Membership now, machine.folder.read());
        return openBrokerLogs(now.roster.replica, storage);
    };
    options.openRepository = [&machine,
                              roster](std::uint32_t id) -> Result<std::shared_ptr<Repository>> {
        FS_TRY(const Membership now, machine.folder.read());
        return reopenRepository(now.roster.checkpoints, repositoryStreamOf(roster, id));
    };
    options.log = machine.log;
    return options;
}

}  // namespace

Repairs::Repairs(const Env& env, Agent& agent, const MachineOptions& machine, const Roster& roster)
    : driver(env.strand, {strand, env.disk, env.network, env.random}, agent.losses(),
             repairOptions(machine, roster))
{
}

}  // namespace foreshard
