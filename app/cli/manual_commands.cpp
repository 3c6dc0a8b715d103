// `foreshard completion` and `foreshard manual`: what a shell and `man` know of the command line,
// from the command line itself.
#include "app/cli/command_tree.h"
#include "app/cli/commands.h"
#include "engine/server/host/program_paths.h"
#include "app/manual/completion.h"
#include "app/manual/manual_page.h"

#include <CLI/CLI.hpp>
#include <memory>
#include <string>
#include <string_view>

namespace foreshard {

extern const std::string_view kManualText;  // of manual.txt, built in by CMake

void addManualCommands(CLI::App& app, int& exitCode)
{
    const auto shell = std::make_shared<std::string>();
    CLI::App* command = app.add_subcommand("completion", "print a shell completion script");
    command->add_option("shell", *shell, "the target shell")
        ->required()
        ->check(CLI::IsMember({"bash", "zsh", "fish"}));
    command->footer(
        "The Debian package installs these scripts. To load one in the current shell:\n  source "
        "<(foreshard completion bash)\n  source <(foreshard completion zsh)\n  foreshard "
        "completion fish | source");
    command->callback([&app, shell, &exitCode] {
        const Shell kind = *shell == "bash"  ? Shell::kBash
                           : *shell == "zsh" ? Shell::kZsh
                                             : Shell::kFish;
        exitCode = printOut(completionScript(commandPage(app), kind));
    });
    command = app.add_subcommand(
        "manual", "print the manual page: read it with `foreshard manual | man -l -`");
    command->callback([&app, &exitCode] {
        const Result<std::string> page =
            manualPage(commandPage(app), kManualText, std::string("foreshard ") + programVersion());
        exitCode = page.ok() ? printOut(*page) : reportError(page.error());
    });
}

}  // namespace foreshard
