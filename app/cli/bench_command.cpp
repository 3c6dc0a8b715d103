// `foreshard bench NAME`: figures beside the limits they were measured against in the same run.
#include "app/bench/bench.h"
#include "app/cli/add_option.h"
#include "app/cli/commands.h"

#include <memory>

namespace foreshard {

void addBenchCommand(CLI::App& app, int& exitCode)
{
    const auto options = std::make_shared<BenchOptions>();
    CLI::App* command = app.add_subcommand("bench", "measure against limits of the same run");
    std::string names;
    for (const std::string& name : benchNames())
        names += (names.empty() ? "" : "|") + name;
    addOption(*command, "name " + names, options->name, "what is measured")->required();
    command->add_option("--seconds", options->seconds, "length of one part (3)");
    command->add_option("--rounds", options->rounds, "rounds of all parts in turn (3)");
    command->add_option("--rows", options->rows, "sources: records from each of them (10000000)");
    addOption(*command, "--directory DIR", options->directory,
              "where the files go; removed afterwards, of a killed bench by a later one");
    addOption(*command, "--operator plugin:FILE|lua:FILE", options->ownOperator,
              "operators: your own as well, on the fields key, value and time");
    addOption(*command, "--against CMD", options->against,
              "csv: a command that does the same job, run with FILE KEY VALUE");
    addOption(*command, "--source csv:FILE|jsonl:FILE|lines:FILE", options->source,
              "policy: this stream instead of the generated one");
    addOption(*command, "--key FIELD", options->key, "of --source, as of `run`");
    addOption(*command, "--pattern REGEX", options->pattern, "of --source, as of `run`");
    addOption(*command, "--policy promise|promise:LIMITS|classes|fixed:MS", options->policy,
              "policy: this one alone, as of `run`");
    addOption(*command, "--trace FILE", options->traces,
              "reshard: recorded loads as well, a CSV file with a header for each");
    command->add_flag("--json", options->json, "one JSON document");
    command->callback([options, &exitCode] {
        ProgressLine progress("bench " + options->name, "parts", errorScreen());
        options->watch = progress.watch();
        const Result<std::string> report = runBench(*options);
        progress.clear();
        exitCode = report.ok() ? printOut(*report) : reportError(report.error());
    });
}

}  // namespace foreshard
