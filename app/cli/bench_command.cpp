// `foreshard bench NAME`: figures beside the limits they were measured against in the same run.
#include "app/bench/bench.h"
#include "app/cli/add_option.h"
#include "app/cli/commands.h"

#include <memory>

namespace foreshard {

void addBenchCommand(CLI::App& app, int& exitCode)
{
    const auto options = std::make_shared<BenchOptions>();
    CLI::App* command =
        app.add_subcommand("bench", "measure the engine and compare it with this machine's limits");
    std::string names;
    for (const std::string& name : benchNames())
        names += (names.empty() ? "" : "|") + name;
    addOption(*command, "name " + names, options->name, "the benchmark to run")->required();
    command->add_option("--seconds", options->seconds,
                        "duration of each part (default: 3); growth, drills: scales the sizes");
    command->add_option("--rounds", options->rounds,
                        "number of rounds; each runs every part once (default: 3)");
    command->add_option("--rows", options->rows,
                        "sources: number of records per source (default: 10000000)");
    addOption(*command, "--directory DIR", options->directory,
              "folder for temporary files; a later run removes those of a killed one");
    addOption(*command, "--operator plugin:FILE|lua:FILE", options->ownOperator,
              "operators: also measure this operator, on the fields key, value and time");
    addOption(*command, "--against CMD", options->against,
              "csv: a command to compare with, called with FILE KEY VALUE");
    addOption(*command, "--source csv:FILE|jsonl:FILE|lines:FILE", options->source,
              "policy: use this stream instead of a generated one");
    addOption(*command, "--key FIELD", options->key, "applies to --source, as in `run`");
    addOption(*command, "--pattern REGEX", options->pattern, "applies to --source, as in `run`");
    addOption(*command, "--policy promise|promise:LIMITS|classes|fixed:MS", options->policy,
              "policy, drills: measure only this policy; same syntax as in `run`");
    addOption(*command, "--trace FILE", options->traces,
              "reshard: also replay these recorded loads (CSV files with a header)");
    command->add_flag("--json", options->json, "print one JSON document");
    command->callback([options, &exitCode] {
        ProgressLine progress("bench " + options->name, "parts", errorScreen());
        options->watch = progress.watch();
        const Result<std::string> report = runBench(*options);
        progress.clear();
        exitCode = report.ok() ? printOut(*report) : reportError(report.error());
    });
}

}  // namespace foreshard
