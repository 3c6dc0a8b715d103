// `foreshard cluster init --from` with the directory of a machine whose cluster has lost its
// majority (docs/jobs/changing-a-job.md).
#include "app/cli/cluster/cluster_command.h"
#include "app/cli/commands.h"
#include "app/cli/run/run_settings.h"
#include "engine/cluster/membership/format_policy.h"
#include "engine/cluster/membership/generation_change.h"
#include "engine/common/env/real/files/lock_probe.h"
#include "engine/server/backup/backup_folder.h"
#include "engine/server/backup/catalog_backup.h"
#include "engine/server/machine/cluster_client.h"
#include "engine/server/partition/partition_options.h"

#include <filesystem>

namespace foreshard {
namespace {

// Several times as long as an election.
constexpr Nanos kLeaderAnswersWithin = 5s;

Status checkRecoverable(const InitFlags& flags, const Roster& lost)
{
    const auto refuse = [](const char* cause) {
        return Error{Errc::kUnsupported, cause}.withAdvice("restore a backup instead");
    };
    if (lost.awaitsJob) return Error{Errc::kInvalid, "the cluster has no job: omit --from"};
    if (lost.replica.empty()) return refuse("the cluster has no broker");
    if (!lost.brokerMachine.empty()) return refuse("its broker was one of its own machines");
    if (lost.settings.empty()) return refuse("this machine does not have the job's settings");
    // The partition logs of these formats have no generations, from which a job could continue.
    if (lost.dataFormat <= 3) return refuse("the cluster writes an older data format");
    const Roster& given = flags.roster;
    if ((given.partitions != 0 && given.partitions != lost.partitions)
        || (!given.replica.empty() && given.replica != lost.replica)
        || (!given.checkpoints.empty() && given.checkpoints != lost.checkpoints)
        || !given.etcd.empty() || given.awaitsJob)
        return Error{Errc::kInvalid, "the job keeps its partitions, broker and checkpoint storage"}
            .withAdvice("omit --partitions, --replica, --checkpoints, --etcd and --no-job");
    return checkEmptyFolder(flags.folder.path, "--data");
}

// Two clusters would keep taking the partitions from each other.
Status checkIsDown(const MachineFolder& survivor, const Roster& lost)
{
    FS_TRY(const auto holder, lockHolder(DataDirectory(survivor.path).lock()));
    if (holder)
        return Error{Errc::kBusy, "this machine is running"}.withAdvice(
            "stop `foreshard serve` on all machines of the old cluster");
    // Abandoning no generation changes nothing.
    GenerationAsked nothing;
    nothing.change.step = GenerationStep::kAbandoned;
    const Result<Roster> answer = askLeader(survivor.keys(), lost, nothing, kLeaderAnswersWithin);
    if (!answer.ok() && answer.error().code == Errc::kTimeout) return {};
    return Error{Errc::kBusy, "the cluster still has a leader"}.withAdvice(
        "replace its lost machines with `foreshard cluster leave` and `cluster join`");
}

Result<Roster> rosterToRecover(const InitFlags& flags)
{
    const MachineFolder survivor{std::filesystem::absolute(flags.from)};
    FS_TRY(Membership known, survivor.read());
    Roster& lost = known.roster;
    if (const auto catalog = storedCatalog(survivor); catalog.ok() && !catalog->objects.empty())
        say("this command recovers only a deployed job: save the catalog with `foreshard cluster "
            "backup --catalog-only --data "
                + flags.from + " --to DIR`",
            Tone::kWarning);
    FS_TRY_STATUS(checkRecoverable(flags, lost));
    FS_TRY_STATUS(checkIsDown(survivor, lost));
    FS_TRY(const RunWords words, decodeSettings(lost.settings));
    for (std::uint32_t i = 0; i < lost.partitions; ++i)
        FS_TRY_STATUS(restoreCopy(survivor, lost, words, i, Reading::kState));
    lost.machines.clear();
    lost.clients.clear();
    lost.etcd.clear();
    lost.nextMember = 0;
    return lost;
}

}  // namespace

bool recoversCluster(const InitFlags& flags)
{
    std::error_code unknown;
    return !flags.from.empty()
           && std::filesystem::exists(MachineFolder{flags.from}.rosterFile(), unknown);
}

Result<EngineHostOptions> planRecovery(InitFlags& flags)
{
    FS_TRY(flags.roster, rosterToRecover(flags).during("cannot recover from " + flags.from));
    flags.needsConversion = isUndivided(flags.roster);
    if (flags.needsConversion) flags.roster.partitions = 1;
    if (flags.hasSettings())
        say("--config and --sql are ignored: the recovered job keeps its settings, which "
            "`foreshard cluster settings` can change afterwards",
            Tone::kWarning);
    say("the new cluster takes over the job's streams and checkpoints: never start a machine of "
        "the old cluster again");
    return checkSettings(flags, flags.roster);
}

}  // namespace foreshard
