// `foreshard why`: how a shard was at a moment, and from what that had followed.
#include "app/cli/commands.h"
#include "app/cli/origin.h"
#include "app/cli/past_moment.h"
#include "engine/server/machine/machine_folder.h"
#include "engine/server/partition/partition_options.h"
#include "engine/server/report/capacity_report.h"
#include "engine/server/report/shard_moment.h"
#include "app/settings/add_option.h"
#include "engine/cluster/partition/coordinator/cluster_numbers.h"
#include "engine/storage/control_log/single_control_log.h"
#include "engine/control/scaling/autoscaler.h"
#include "engine/common/env/real/files/posix_disk.h"
#include "engine/common/wire/codec.h"

#include <filesystem>
#include <memory>
#include <string>

namespace foreshard {
namespace {

struct WhyFlags {
    std::string data;
    std::uint32_t shard = 0;
    std::string at;
    bool json = false;
    bool capacity = false;
};

// None if autoscaling never ran, or if the control log is not in this directory.
std::optional<CapacityState> storedCapacityState(const std::string& data)
{
    PosixDisk disk;
    const Result<ControlState> log = SingleControlLog::read(disk, DataDirectory(data));
    if (!log.ok()) say("the totals are unavailable: " + log.error().message);
    if (!log.ok() || !log->blobs.contains(kCapacityStateKey)) return std::nullopt;
    const Result<CapacityState> state = decodeCapacityState(log->blobs.at(kCapacityStateKey));
    return state.ok() ? std::optional(*state) : std::nullopt;
}

int whyCapacity(const WhyFlags& flags, const PastMoment& past, bool hasTotals)
{
    const Result<std::vector<HistoryEvent>> events = capacityEvents(*past.history, past.at);
    if (!events.ok()) return reportError(events.error());
    const CapacityPast answer{hasTotals ? storedCapacityState(flags.data) : std::nullopt, *events};
    return printOut(flags.json ? jsonOf(answer) : textOf(answer));
}

// `partition`: whose history `past` is, or 0.
int whyShard(const WhyFlags& flags, const PastMoment& past, std::uint32_t partition)
{
    const ReadRows read = [&past](const HistoryQuery& query) { return past.history->read(query); };
    const ShardId shard{flags.shard - partition * kNumbersPerPartition};
    Result<ShardMoment> answer = lookAt(read, shard, past.at);
    if (!answer.ok()) {
        Error error = answer.error();
        error.message = textInCluster(partition, error.message);
        return reportError(error);
    }
    if (!flags.json) return printOut(textInCluster(partition, textOf(*answer, shown)));
    answer->shard = shardInCluster(partition, answer->shard);
    return printOut(jsonOf(*answer));
}

// The time of the sample from which the history in `data` would answer; 0 if it has none.
WallMillis answeredAt(const std::string& data, const WhyFlags& flags, ShardId shard)
{
    const Result<PastMoment> past = openPast(data, flags.at, data == flags.data);
    if (!past.ok()) return 0;
    const auto answer = lookAt(
        [&past](const HistoryQuery& query) { return past->history->read(query); }, shard, past->at);
    return answer.ok() ? answer->sample->event.wallMs : 0;
}

// A control machine has the cluster's history. A worker's has more detail, but ends with a move.
int whyOnMachine(const WhyFlags& flags, const Membership& machine)
{
    const std::uint32_t partition = flags.shard / kNumbersPerPartition;
    if (flags.capacity && !machine.self.is(MachineRole::kControl))
        return reportError(Error{Errc::kNotFound,
                                 "no autoscaling history in " + flags.data
                                     + ": the machine does not have the role control: use the "
                                       "directory of one that has"});
    constexpr WallMillis kSampleGapMs = 2000;
    const std::string folder = partitionFolder(flags.data, machine.roster, partition);
    const bool ofCluster =
        flags.capacity
        || answeredAt(flags.data, flags, {flags.shard})
               > answeredAt(folder, flags, {flags.shard % kNumbersPerPartition}) + kSampleGapMs;
    const std::string data = ofCluster ? flags.data : folder;
    if (std::error_code unknown; !std::filesystem::exists(data, unknown))
        return reportError(Error{Errc::kNotFound,
                                 "no data for " + nameOf(ShardId{flags.shard}) + ": partition "
                                     + std::to_string(partition)
                                     + " does not run on this machine: `foreshard ctl partitions` "
                                       "names its machine"});
    const Result<PastMoment> past = openPast(data, flags.at, ofCluster);
    if (!past.ok()) return reportError(past.error());
    if (flags.capacity) return whyCapacity(flags, *past, false);
    if (!machine.self.is(MachineRole::kControl))
        say("this machine knows only the time in which it ran the partition: a control machine has "
            "the whole history");
    return whyShard(flags, *past, ofCluster ? 0 : partition);
}

int why(const WhyFlags& flags)
{
    const Result<Membership> machine = MachineFolder{flags.data}.read();
    if (machine.ok() && machine->roster.partitions > 0) return whyOnMachine(flags, *machine);
    const Result<PastMoment> past = openPast(flags.data, flags.at);
    if (!past.ok()) return reportError(past.error());
    return flags.capacity ? whyCapacity(flags, *past, true) : whyShard(flags, *past, 0);
}

}  // namespace

void addWhyCommand(CLI::App& app, int& exitCode)
{
    const auto flags = std::make_shared<WhyFlags>();
    CLI::App* command = app.add_subcommand(
        "why", "explain a shard's state and checkpoint interval at a given time");
    addOption(*command, "--data DIR", flags->data, "data directory; an engine may be running on it")
        ->required();
    CLI::Option* capacity = command->add_flag("--capacity", flags->capacity,
                                              "explain the number of nodes instead of a shard");
    CLI::Option* shard = command->add_option("--shard", flags->shard, "shard number")->required();
    capacity->excludes(shard)->each([shard](const std::string&) { shard->required(false); });
    addOption(*command, "--at TIME", flags->at,
              "14:03, 5m (ago), or a UTC date and time (the latest sample)");
    command->add_flag("--json", flags->json, "print one JSON document");
    command->callback([flags, &exitCode] {
        flags->data = dataDirectoryIn(flags->data);
        exitCode = why(*flags);
    });
}

}  // namespace foreshard
