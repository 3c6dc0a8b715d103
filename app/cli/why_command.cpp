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
        "why", "how a shard was at a moment, what was decided for it, and from what");
    addOption(*command, "--data DIR", flags->data, "data directory, also of a running engine")
        ->required();
    command->add_option("--shard", flags->shard, "its number")->required();
    addOption(*command, "--at TIME", flags->at,
              "14:03, 5m ago as 5m, or a date with a time, UTC; otherwise the newest "
              "moment there is");
    command->add_flag("--json", flags->json, "one JSON document");
    command->callback([flags, &exitCode] { exitCode = why(*flags); });
}

}  // namespace foreshard
