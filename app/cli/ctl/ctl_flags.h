#pragma once
// What `foreshard ctl` has parsed.
#include "app/cli/origin.h"
#include "engine/server/host/autoscale_options.h"

#include <vector>

namespace foreshard {

struct CtlFlags {
    Origin origin;
    bool json = false;
    bool dryRun = false;
    LogIndex expectVersion = 0;
    std::uint32_t partition = kNoPartition;
    std::string job;
    // Of the subcommands; each uses its own.
    std::uint32_t shard = 0;
    std::uint32_t other = 0;
    LogIndex plan = 0;
    std::uint32_t node = UINT32_MAX;
    bool nodeGiven = false;
    std::uint32_t count = 0;
    std::vector<std::uint32_t> shards;
    bool lift = false;
    std::uint64_t checkpoint = 0;
    std::string word;
    std::string fault = "constant";
    bool faultGiven = false;
    bool noWait = false;
    LocateCommand locate;
    AutoscaleWords autoscale;
    ExpectWords expect;
};

inline Result<Message> ask(const CtlFlags& flags, CommandBody body)
{
    Command command;
    command.id = 1;
    command.dryRun = flags.dryRun;
    command.expectVersion = flags.expectVersion;
    command.partition = flags.partition;
    command.job = flags.job;
    command.actor = "ctl";
    command.body = std::move(body);
    return askOrigin(flags.origin, command);
}

}  // namespace foreshard
