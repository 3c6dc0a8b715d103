#pragma once
// The subcommands of `foreshard`. Each adds itself to the command line and leaves its exit code in
// `exitCode` when it was chosen.
#include "app/cli/terminal.h"
#include "engine/common/base/result.h"

#include <functional>
#include <memory>
#include <string>
#include <string_view>

namespace CLI {
class App;
}

namespace foreshard {

class HistoryReader;
struct WireSecurity;

void addRunCommand(CLI::App& app, int& exitCode);
void addExplainCommand(CLI::App& app, int& exitCode);
void addDataCommands(CLI::App& app, int& exitCode);  // results, rebuild, locate, verify
void addLocate(CLI::App& app, int& exitCode);
void addDeadletterCommand(CLI::App& app, int& exitCode);
void addPredictCommands(CLI::App& app, int& exitCode);  // predict train, predict eval, predictor
void addKeysCommand(CLI::App& app, int& exitCode);
void addSignCommand(CLI::App& predict, int& exitCode);  // predict sign
void addHistoryCommand(CLI::App& app, int& exitCode);
void addWhyCommand(CLI::App& app, int& exitCode);
void addBacktestCommand(CLI::App& app, int& exitCode);
void addRehearseCommand(CLI::App& app, int& exitCode);
void addStartAndStopCommands(CLI::App& app, int& exitCode);
void addDeployCommand(CLI::App& app, int& exitCode);
void addStatusCommand(CLI::App& app, int& exitCode);
void addRestoreCommand(CLI::App& app, int& exitCode);
void addCtlCommand(CLI::App& app, int& exitCode);
void addSimulateCommand(CLI::App& app, int& exitCode);
void addBenchCommand(CLI::App& app, int& exitCode);
void addSinkCommand(CLI::App& app, int& exitCode);
void addResinkCommand(CLI::App& app, int& exitCode);
void addBackupCommand(CLI::App& app, int& exitCode);
void addRejectCommands(CLI::App& app, int& exitCode);  // rejects, retry
void addSetAsideCommand(CLI::App& app, int& exitCode);
void addProduceCommand(CLI::App& app, int& exitCode);
void addCompareCommand(CLI::App& app, int& exitCode);
void addPgSlotsCommand(CLI::App& app, int& exitCode);
void addMemberCommand(CLI::App& app, int& exitCode);
void addServeCommand(CLI::App& app, int& exitCode);
void addClusterCommand(CLI::App& app, int& exitCode);
void addCrashPointsCommand(CLI::App& app, int& exitCode);
void addManualCommands(CLI::App& app, int& exitCode);  // completion, manual

// --keys; for a command that listens --insecure, too, and who is turned away is said.
void addDialOptions(CLI::App& command, WireSecurity& security);
void addListenOptions(CLI::App& command, WireSecurity& security);
// Lets `--listen ENDPOINT` on the loopback work without keys, and warns of it unless --insecure is
// given. Other endpoints of the command are not affected.
WireSecurity withKeylessListen(WireSecurity security, const std::string& endpoint);

// prepareDataFormat(), with a note on standard error when it migrates.
Status prepareDataFormatAloud(const std::string& data);

// Arms the crash point that FORESHARD_CRASH_AT names, if any. REQUIRES: no other thread runs.
Status armCrashPointFromEnvironment();
// Likewise the planted bug that FORESHARD_MUTANT names, in a build that has them.
void selectMutantFromEnvironment();

// 0 done, 1 failed, 2 wrong usage or configuration, 3 gap, 4 damage, 5 refused.
int exitCodeOf(Errc code);
// Prints "foreshard: <message>" on standard error and gives the exit code.
int reportError(const Error& error);
// Writes all of `text`; false when the reader is gone. Keys, paths and names from outside may hold
// codes that control a terminal: they are escaped there, while a file or pipe gets them exactly.
bool writeOut(const std::string& text);
// writeOut, with words on standard error when it fails; the exit code.
int printOut(const std::string& text);
// A field of a line for writeOut: on a terminal it cannot begin a line of its own either.
std::string shown(const std::string& field);
bool onTerminal();  // standard output is one
// "foreshard: <text>" on standard error, for people: one line, escaped wherever that goes.
void say(std::string_view text, Tone tone = Tone::kNote);

// kNotFound when there is no such folder, or no engine has taken a stream in there.
Status checkDataFolder(const std::string& data);
Result<std::unique_ptr<HistoryReader>> openHistory(const std::string& data);

// Ends the process without the destructors of libraries, under which a thread still works.
[[noreturn]] void leaveAtOnce(int exitCode);

// Blocks SIGINT and SIGTERM in this and all later threads, so that waitForSignal sees them.
void blockSignals();
// A SIGINT or SIGTERM that has come, else 0 after at most `milliseconds`.
int waitForSignal(int milliseconds);

}  // namespace foreshard
