// Replaces the benchmarks and the simulator in the quick build of `./dev run`.
#include "app/cli/commands.h"
#include "app/settings/add_option.h"

namespace foreshard {
namespace {

// Fails before the arguments are parsed, which would be reported as unknown.
void addOmittedCommand(CLI::App& app, const std::string& name)
{
    CLI::App* command = app.add_subcommand(name, "not in this quick build: run ./dev build");
    command->preparse_callback([name](std::size_t) {
        leaveAtOnce(reportError(
            {Errc::kInvalid, name + " is not in the quick build of ./dev run: run ./dev build"}));
    });
}

}  // namespace

void addSimulateCommand(CLI::App& app, int& /*exitCode*/) { addOmittedCommand(app, "simulate"); }

void addBenchCommand(CLI::App& app, int& /*exitCode*/) { addOmittedCommand(app, "bench"); }

}  // namespace foreshard
