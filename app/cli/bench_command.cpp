// `foreshard bench NAME`: figures beside the limits they were measured against in the same run.
#include "app/bench/bench.h"
#include "app/bench/capacity/capacity_bench.h"
#include "app/bench/nexmark/nexmark_bench.h"
#include "app/cli/commands.h"
#include "app/settings/add_option.h"

#include <memory>

namespace foreshard {
namespace {

void addCapacityBenchOptions(CLI::App& command, CapacityBenchOptions& options)
{
    addOption(command, "--column NAME", options.column,
              "capacity: column with the load (the last one); the time column counts rows");
    addOption(command, "--step DURATION", options.step,
              "capacity: time between rows (default: from the trace's times)");
    addOption(command, "--lead DURATION", options.lead,
              "capacity: time that a new node takes to start (default: 10m)");
    addOption(command, "--max-wait DURATION", options.maxWait,
              "capacity: a record that waits longer is late (default: 10s)");
    addOption(command, "--late-share PERCENT", options.lateShare,
              "capacity: share of the records that may be late (default: 1%)");
    addOption(command, "--mean-nodes N", options.meanNodes,
              "capacity: scale the load to this mean (default: 20); 0: the values are nodes");
    CLI::Option* model = addOption(command, "--capacity-model linear|FILE", options.model,
                                   "capacity: the model to score (the bundled one)");
    addOption(command, "--train-on FILE", options.trainOn,
              "capacity: first train a network on these other traces")
        ->excludes(model);
    addOption(command,
              "--fault stale|constant|tenfold|holiday|daylight-saving|lost-history|slow-nodes",
              options.fault,
              "capacity: a fault that starts one day before the scored part; slow-nodes (15 % "
              "slower) lasts throughout");
}

}  // namespace

void addBenchCommand(CLI::App& app, int& exitCode)
{
    const auto options = std::make_shared<BenchOptions>();
    CLI::App* command =
        app.add_subcommand("bench", "measure the engine and compare it with this machine's limits");
    std::string names;
    for (const std::string& name : benchNames())
        names += (names.empty() ? "" : "|") + name;
    addOption(*command, "name " + names + "|capacity|nexmark", options->name,
              "the benchmark to run")
        ->required();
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
              "capacity, reshard: recorded load to replay (CSV with a header)");
    const auto capacity = std::make_shared<CapacityBenchOptions>();
    addCapacityBenchOptions(*command, *capacity);
    const auto nexmark = std::make_shared<NexmarkOptions>();
    addOption(*command, "--events N", nexmark->events,
              "nexmark: number of events (default: 2000000)");
    addOption(*command, "--query NAME", nexmark->queries,
              "nexmark: only this query, q0 to q22; repeatable");
    addOption(*command, "--generate DIR", nexmark->generateInto,
              "nexmark: only write the events and the SQL jobs to this folder");
    command->add_flag("--json", options->json, "print one JSON document");
    command->callback([options, capacity, nexmark, &exitCode] {
        ProgressLine progress("bench " + options->name,
                              options->name == "capacity" ? "steps" : "parts", errorScreen());
        options->watch = progress.watch();
        capacity->traces = options->traces;
        capacity->json = options->json;
        capacity->watch = options->watch;
        const Result<std::string> report = options->name == "capacity" ? runCapacityBench(*capacity)
                                           : options->name == "nexmark"
                                               ? runNexmarkBench(*nexmark, *options)
                                               : runBench(*options);
        progress.clear();
        exitCode = report.ok() ? printOut(*report) : reportError(report.error());
    });
}

}  // namespace foreshard
