// `foreshard why`: how a shard was at a moment, and from what that had followed.
#include "app/cli/commands.h"
#include "app/cli/past_moment.h"
#include "app/report/capacity_report.h"
#include "app/report/shard_moment.h"
#include "app/settings/add_option.h"
#include "engine/storage/control_log/single_control_log.h"
#include "engine/control/scaling/autoscaler.h"
#include "engine/common/env/real/posix_disk.h"
#include "engine/common/wire/codec.h"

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

int whyCapacity(const WhyFlags& flags, const PastMoment& past)
{
    const Result<std::vector<HistoryEvent>> events = capacityEvents(*past.history, past.at);
    if (!events.ok()) return reportError(events.error());
    const CapacityPast answer{storedCapacityState(flags.data), *events};
    return printOut(flags.json ? jsonOf(answer) : textOf(answer));
}

int why(const WhyFlags& flags)
{
    const Result<PastMoment> past = openPast(flags.data, flags.at);
    if (!past.ok()) return reportError(past.error());
    if (flags.capacity) return whyCapacity(flags, *past);
    const ReadRows read = [&past](const HistoryQuery& query) { return past->history->read(query); };
    const Result<ShardMoment> answer = lookAt(read, ShardId{flags.shard}, past->at);
    if (!answer.ok()) return reportError(answer.error());
    return printOut(flags.json ? jsonOf(*answer) : textOf(*answer, shown));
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
    command->callback([flags, &exitCode] { exitCode = why(*flags); });
}

}  // namespace foreshard
