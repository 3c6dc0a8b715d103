#include "app/cli/command_tree.h"
#include "app/cli/commands.h"
#include "app/cli/run/dry_run_json.h"
#include "app/cli/cluster/invite_command.h"
#include "app/cli/usage_advice.h"
#include "engine/server/host/program_paths.h"
#include "app/settings/config_file.h"
#include "app/settings/engine_flags.h"
#include "engine/job/directory/data_format.h"
#include "engine/job/directory/unused_directory.h"
#include "engine/common/env/real/environment.h"
#include "engine/common/env/real/files/posix_disk.h"
#include "engine/common/env/zmq/last_words.h"
#include "engine/common/model/plain_text.h"

#include <CLI/CLI.hpp>
#include <csignal>
#include <cstdio>
#include <ctime>
#include <filesystem>
#include <system_error>
#include <unistd.h>

namespace foreshard {
namespace {

Error noOutput()
{
    return {Errc::kIo,
            "write to standard output: it is closed or full: check the pipe or free some space"};
}

}  // namespace

int exitCodeOf(Errc code)
{
    switch (code) {
        case Errc::kInvalid:
        case Errc::kUnsupported:
            return 2;
        case Errc::kGap:
            return 3;
        case Errc::kCorrupt:
            return 4;
        case Errc::kBusy:
        case Errc::kReadOnly:
        case Errc::kStale:
            return 5;
        case Errc::kNotFound:
        case Errc::kIo:
        case Errc::kNoSpace:
        case Errc::kUnavailable:
        case Errc::kTimeout:
            return failureExitCode();
    }
    return 1;
}

int reportError(const Error& error)
{
    say(error.message, Tone::kError);
    return exitCodeOf(error.code);
}

void say(std::string_view text, Tone tone)
{
    const bool colours = mannersOfStandardError().colours;
    std::fprintf(stderr, "%s\n", messageLine(printable(text), tone, colours).c_str());
}

bool onTerminal() { return isatty(STDOUT_FILENO) == 1; }

std::string shown(const std::string& field) { return onTerminal() ? printable(field) : field; }

bool writeOut(const std::string& text)
{
    const std::string out = onTerminal() ? printable(text, LineEnds::kKeep) : text;
    return std::fwrite(out.data(), 1, out.size(), stdout) == out.size();
}

int printOut(const std::string& text) { return writeOut(text) ? 0 : reportError(noOutput()); }

Status prepareDataFormatAloud(const std::string& data)
{
    return prepareDataFormat(data, [](LogLevel, std::string_view text) { say(text, Tone::kNote); });
}

Status checkDataFolder(const std::string& data)
{
    constexpr const char* kNextStep = ": use the directory that was passed to `run --data`";
    std::error_code error;
    const bool folder = std::filesystem::is_directory(data, error);
    if (error == std::errc::permission_denied) {
        return Error{Errc::kReadOnly, "open " + data
                                          + ": permission denied: run as the owner of the folder "
                                            "or change its permissions"};
    }
    if (!folder) {
        return Error{Errc::kNotFound,
                     data + " contains no stream: it is missing or not a folder" + kNextStep};
    }
    FS_TRY_STATUS(prepareDataFormatAloud(data));
    PosixDisk disk;
    if (!tookNoStream(disk, data)) return {};
    if (std::filesystem::is_directory(data + "/partitions", error))
        return Error{Errc::kNotFound,
                     data + " belongs to a partitioned cluster: its streams are in partitions/"};
    return Error{Errc::kNotFound,
                 data + " contains no stream: no record has been ingested yet" + kNextStep};
}

void leaveAtOnce(int exitCode)
{
    if (std::fflush(stdout) != 0 && exitCode == 0) exitCode = reportError(noOutput());
    _exit(exitCode);
}

void blockSignals()
{
    sigset_t set;
    sigemptyset(&set);
    sigaddset(&set, SIGINT);
    sigaddset(&set, SIGTERM);
    pthread_sigmask(SIG_BLOCK, &set, nullptr);
}

int waitForSignal(int milliseconds)
{
    sigset_t set;
    sigemptyset(&set);
    sigaddset(&set, SIGINT);
    sigaddset(&set, SIGTERM);
    const timespec timeout{milliseconds / 1000, (milliseconds % 1000) * 1'000'000L};
    const int signal = sigtimedwait(&set, nullptr, &timeout);
    return signal > 0 ? signal : 0;
}

namespace {

void addCommands(CLI::App& app, int& exitCode)
{
    addStartAndStopCommands(app, exitCode);
    addDeployCommand(app, exitCode);
    addStatusCommand(app, exitCode);
    addRunCommand(app, exitCode);
    addExplainCommand(app, exitCode);
    addDataCommands(app, exitCode);
    addRejectCommands(app, exitCode);
    addSetAsideCommand(app, exitCode);
    addDeadletterCommand(app, exitCode);
    addHistoryCommand(app, exitCode);
    addWhyCommand(app, exitCode);
    addRehearseCommand(app, exitCode);
    addBacktestCommand(app, exitCode);
    addCtlCommand(app, exitCode);
    addPredictCommands(app, exitCode);
    addKeysCommand(app, exitCode);
    addSimulateCommand(app, exitCode);
    addBenchCommand(app, exitCode);
    addCrashPointsCommand(app, exitCode);
    addSinkCommand(app, exitCode);
    addResinkCommand(app, exitCode);
    addBackupCommand(app, exitCode);
    addRestoreCommand(app, exitCode);
    addProduceCommand(app, exitCode);
    addServeCommand(app, exitCode);
    addClusterCommand(app, exitCode);
    addInviteCommand(*app.get_subcommand("cluster"), exitCode);
    addCompareCommand(app, exitCode);
    addPgSlotsCommand(app, exitCode);
    addMemberCommand(app, exitCode);
    addManualCommands(app, exitCode);
}

Error usageError(CLI::App& app, const ConfigFile& config, const CLI::ParseError& thrown,
                 const std::vector<std::string>& arguments)
{
    const auto inFile = [&app](const Error& cause) {
        return cause.withPrefix(configPathOf(app) + ", ").withAdvice("correct the file");
    };
    if (const auto* refusal = dynamic_cast<const ConfigRefusal*>(&thrown))
        return inFile(refusal->error);
    const Error error{Errc::kInvalid, thrown.what()};
    if (dynamic_cast<const CLI::ConfigError*>(&thrown) != nullptr) return inFile(error);
    if (const auto located = config.locate(error)) return inFile(*located);
    return {Errc::kInvalid, usageAdvice(app, arguments, thrown.what())};
}

}  // namespace
}  // namespace foreshard

int main(int argc, char** argv)
{
    using namespace foreshard;
    // A reader that has gone away is an error of that write, not the end of the program.
    std::signal(SIGPIPE, SIG_IGN);
    // So is a file that would pass the size limit of the process.
    std::signal(SIGXFSZ, SIG_IGN);
    installLastWords("foreshard");
    selectMutantFromEnvironment();
    if (const Status armed = armCrashPointFromEnvironment(); !armed.ok())
        return reportError(armed.error());
    CLI::App app{
        "Foreshard: an exactly-once stream engine that runs SQL over Kafka, PostgreSQL and files.",
        "foreshard"};
    app.formatter(helpFormatter());
    app.set_help_flag("-h,--help", "show the common commands and options");
    app.set_help_all_flag("--help-all", "show all commands and options");
    app.set_version_flag("--version", std::string("foreshard ") + programVersion());
    app.set_config("--config", "",
                   "read options from a TOML file with one [section] per command; the command line "
                   "overrides it")
        ->option_text("FILE");
    const auto config = std::make_shared<ConfigFile>(app);
    app.config_formatter(config);
    app.require_subcommand(1);
    app.fallthrough();
    app.footer(
        "Exit codes: 0 success, 1 failure, 2 invalid usage or configuration, 3 gap in the data, 4 "
        "damaged data, 5 refused.");
    int exitCode = 0;
    addCommands(app, exitCode);
    takePlainNumbersOnly(app);
    try {
        app.parse(argc, argv);
    } catch (const CLI::ParseError& error) {
        if (error.get_exit_code() != 0) {
            const Error usage = usageError(app, *config, error, {argv + 1, argv + argc});
            const bool json = app.get_subcommand("run")->count("--json") > 0;
            return json ? reportErrorWithJson(usage) : reportError(usage);
        }
        exitCode = app.exit(error);  // --help, --version
    }
    const bool written = std::fflush(stdout) == 0 && std::ferror(stdout) == 0;
    return written || exitCode != 0 ? exitCode : reportError(noOutput());
}
