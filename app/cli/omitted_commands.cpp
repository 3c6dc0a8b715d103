// Replaces the benchmarks and the simulator in the quick build of `./dev run`.
#include "app/cli/commands.h"
#include "app/settings/add_option.h"

namespace foreshard {
namespace {

void addOmittedCommand(CLI::App& app, const std::string& name, int& exitCode)
{
    CLI::App* command = app.add_subcommand(name, "not in this quick build: run ./dev build");
    command->prefix_command();
    command->callback([name, &exitCode] {
        exitCode = reportError(Error{
            Errc::kInvalid, name + " is not in the quick build of ./dev run: run ./dev build"});
    });
}

}  // namespace

void addSimulateCommand(CLI::App& app, int& exitCode)
{
    addOmittedCommand(app, "simulate", exitCode);
}

void addBenchCommand(CLI::App& app, int& exitCode) { addOmittedCommand(app, "bench", exitCode); }

}  // namespace foreshard
