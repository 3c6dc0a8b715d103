#pragma once
// The steps of `foreshard cluster init`, which `start` and `restore` take too.
#include "engine/server/generation/cluster_change.h"
#include "engine/server/host/engine_host.h"
#include "engine/server/machine/machine_folder.h"
#include "engine/server/services/private_broker.h"

#include <functional>
#include <string>

namespace CLI {  // NOLINT(readability-identifier-naming)
class App;
}

namespace foreshard {

inline constexpr char kAcceptRepeatsHelp[] =
    "continue sinks that are ahead of the backup, although their newer rows may repeat";
inline constexpr char kRestoreResinkHelp[] =
    "replace the rows of changing tables that are ahead with those of the backup";
inline constexpr char kRestoreDryRunHelp[] = "print what the restore means for each sink";

struct InitFlags {
    MachineFolder folder;
    Machine machine;
    std::string roles;
    Roster roster;  // where things are
    std::string sql;
    std::string from;                        // a backup, a run or a machine
    std::shared_ptr<SavedJob> saved;         // set by openSavedJob() if the cluster continues a job
    std::string previousPlan;                // see RunWords
    std::optional<NewPrivateBroker> broker;  // set by planCluster() if there is no other
    bool needsConversion = false;            // the cluster recovers an undivided one
    bool ignoreRefusals = false;
    bool acceptsRepeats = false;
    bool resinks = false;
    bool hasWatchedSinks = false;  // for a job that still writes them
    std::function<std::string()> configFile;

    bool hasSettings() const { return !sql.empty() || !configFile().empty(); }
};

// Of `cluster settings`.
struct GenerationFlags {
    bool reprocess = false;
    bool acceptPartial = false;
    bool dryRun = false;
    bool fromNow = false;
};

struct FoundedCluster {
    Machine first;
    std::string token;
};

// The job of --config and --sql, for Roster::settings. Warns of settings that have no effect.
Result<Bytes> readJobSettings(const InitFlags& flags);
// Of settings that readJobSettings() has returned.
Result<RunWords> jobWordsOf(const InitFlags& flags, const Bytes& settings);
// Sets InitFlags::saved and previousPlan, if the cluster continues a job.
Status openSavedJob(InitFlags& flags);
// Whether the cluster continues a run as it is, without dividing its state.
bool takesOverRun(const InitFlags& flags);
// Checks the job in `flags.roster.settings`, and completes that roster. Creates nothing.
Result<EngineHostOptions> planCluster(InitFlags& flags);
// Tries the servers, and creates the first machine. REQUIRES: planCluster() returned `engine`.
Result<FoundedCluster> foundCluster(InitFlags& flags, const EngineHostOptions& engine);

// Stores InitFlags::broker, and keeps it running. Null if there is none.
Result<std::unique_ptr<PrivateBroker>> startPrivateBroker(const InitFlags& flags);

// Creates the first machine, and prints a join token; a dry run prints the plan of a restore.
Status initCluster(InitFlags& flags, bool isDryRun);
// --address, --roles, --name, --host and --zone.
void addMachineOptions(CLI::App& command, InitFlags& flags, const std::string& usualRoles);

// Whether --from names the data directory of a machine, whose cluster is then taken for lost.
bool recoversCluster(const InitFlags& flags);
// In place of planCluster(): the new cluster takes over the lost one's streams and checkpoints.
Result<EngineHostOptions> planRecovery(InitFlags& flags);

// The backup of --from, or the run that a cluster with --partitions takes over; else null.
Result<std::shared_ptr<SavedJob>> openJobToContinue(const InitFlags& flags);
// Copies the backup of a run into the folder of the first machine, and takes that over.
Result<Roster> restoreRunAsCluster(const InitFlags& flags, const EngineHostOptions& engine,
                                   const Machine& first, const LogSink& log);
// Seeds the broker with InitFlags::saved, and creates the first machine.
Result<Roster> continueSavedJob(const InitFlags& flags, const EngineHostOptions& engine,
                                Machine first);
// Prints what a restore would mean for each sink. REQUIRES: flags.saved.
Status previewRestore(const InitFlags& flags, const EngineHostOptions& engine);

// The engine's options for the roster's settings.
Result<EngineHostOptions> checkSettings(const InitFlags& flags, const Roster& roster);
Status changeClusterSettings(const InitFlags& flags, const GenerationFlags& asked,
                             const Membership& here, Nanos patience);
ChangeHost changeHostOf(const MachineFolder& folder);
// Sends a command through the running machine. A refusal is an error.
Result<CommandReply> askLeaderThrough(const MachineFolder& folder, const Command& command);

// How to restore the backup's catalog; empty if it has none.
std::string catalogAdvice(const DataDirectory& backup);

void addClusterResumeCommand(CLI::App& cluster, int& exitCode);
void addJobTaskCommand(CLI::App& cluster, int& exitCode);

}  // namespace foreshard
