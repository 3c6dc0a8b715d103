// `foreshard why`: how a shard was at a moment, and from what that had followed.
#include "app/cli/add_option.h"
#include "app/cli/commands.h"
#include "app/cli/past_moment.h"
#include "app/report/shard_moment.h"

#include <memory>
#include <string>

namespace foreshard {
namespace {

struct WhyFlags {
    std::string data;
    std::uint32_t shard = 0;
    std::string at;
    bool json = false;
};

int why(const WhyFlags& flags)
{
    const Result<PastMoment> past = openPast(flags.data, flags.at);
    if (!past.ok()) return reportError(past.error());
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
    command->add_option("--shard", flags->shard, "shard number")->required();
    addOption(*command, "--at TIME", flags->at,
              "14:03, 5m (ago), or a UTC date and time (the latest sample)");
    command->add_flag("--json", flags->json, "print one JSON document");
    command->callback([flags, &exitCode] { exitCode = why(*flags); });
}

}  // namespace foreshard
