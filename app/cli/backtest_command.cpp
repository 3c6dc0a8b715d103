// `foreshard backtest`.
#include "app/backtest/backtest.h"
#include "app/cli/commands.h"
#include "app/settings/add_option.h"
#include "app/settings/engine_flags.h"

#include <memory>

namespace foreshard {

void addBacktestCommand(CLI::App& app, int& exitCode)
{
    const auto options = std::make_shared<BacktestOptions>();
    CLI::App* command = app.add_subcommand(
        "backtest", "show what would have been forecast for a job's past input, and saved");
    addJobOptions(*command, options->job);
    command->remove_option(command->get_option("--data"));
    CapacityBenchOptions& capacity = options->capacity;
    CLI::Option* const source = command->get_option("--source");
    CLI::Option* const trace =
        addOption(*command, "--trace FILE", options->trace,
                  "score only the warnings, on this CSV file of times and rates")
            ->each([source](const std::string&) { source->required(false); })
            ->excludes(source)
            ->excludes("--sql", "--query");
    addOption(*command, "--column NAME", capacity.column, "column of --trace (the last one)")
        ->needs(trace);
    addOption(*command, "--node-rate N", options->nodeRate,
              "records per second that one busy node processes (default: a rate at which the "
              "input needs 20 nodes on average)")
        ->check(CLI::Range(1e-6, 1e12));
    addOption(*command, "--lead DURATION", capacity.lead,
              "time that a new node takes to start (default: 10m)");
    addOption(*command, "--max-wait DURATION", capacity.maxWait,
              "a record that waits longer is late (default: 10s)");
    addOption(*command, "--late-share PERCENT", capacity.lateShare,
              "share of the records that may be late (default: 1%)");
    addOption(*command, "--step DURATION", capacity.step,
              "period over which records are counted (default: 1m, or up to 1h for sparse input)");
    addOption(*command, "--capacity-model linear|FILE", capacity.model,
              "the forecast model (default: the bundled one)");
    command->add_flag("--json", capacity.json, "print one JSON document, with every scored step");
    command->callback([options, &exitCode] {
        takeFirstSource(options->job);
        ProgressLine progress("backtest", "records", errorScreen());
        options->capacity.watch = progress.watch();
        const Result<std::string> report = runBacktest(*options);
        progress.clear();
        exitCode = report.ok() ? printOut(*report) : reportError(report.error());
    });
}

}  // namespace foreshard
