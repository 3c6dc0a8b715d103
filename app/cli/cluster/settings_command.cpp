// `foreshard cluster settings`: translates its flags for the planner, and the plan into its words.
#include "app/cli/cluster/cluster_command.h"
#include "app/cli/commands.h"
#include "engine/cluster/membership/partition_count.h"
#include "engine/common/base/error_reason.h"
#include "engine/server/generation/generation_note.h"

namespace foreshard {
namespace {

Status printPlannedChange(const std::string& text)
{
    if (writeOut(text + '\n')) return {};
    return Error{Errc::kIo, "write the result: standard output is closed or full"};
}

// For a change that neither edits nor starts the job.
Status checkGenerationFlags(const InitFlags& flags, const GenerationFlags& asked)
{
    if (asked.reprocess || asked.fromNow) return {};
    if (asked.acceptPartial) return Error{Errc::kInvalid, "--accept-partial needs --reprocess"};
    if (flags.roster.partitions != 0 && flags.hasSettings())
        return Error{Errc::kInvalid, "--partitions keeps the job's settings"}.withAdvice(
            "change them with a separate command, or add --reprocess");
    return {};
}

Status checkConfirmed(const ChangePlan& plan, const GenerationFlags& asked)
{
    if (plan.edit && asked.dryRun) return {};
    if (plan.isPartial() && !asked.acceptPartial) {
        const std::string outcome = plan.edit ? "changed: " : "reprocessed: ";
        return Error{Errc::kGap, "the job was not " + outcome + plan.text()}.withAdvice(
            asked.reprocess || asked.fromNow
                ? "confirm that with --accept-partial"
                : "confirm that with --accept-partial; --reprocess instead recomputes all outputs, "
                  "if the sources have all input");
    }
    if (!plan.discards || asked.reprocess) return {};
    return Error{Errc::kInvalid, "these settings describe a different job: " + plan.text()}
        .withAdvice(
            "add --reprocess to confirm that; --from-now applies a changed filter only to new "
            "input");
}

std::string dryRunLine(const ChangePlan& plan, const std::string& partitions)
{
    if (plan.method == JobMethod::kStart) return plan.text("new: the cluster starts the job");
    if (plan.method == JobMethod::kReprocess) return plan.text("reprocess: with " + partitions);
    if (plan.method == JobMethod::kRepartition) return plan.text("repartition: to " + partitions);
    if (plan.describe().empty()) return "resume: the job is unchanged";
    return (plan.discards ? "reprocess: " : "apply: ") + plan.text();
}

}  // namespace

Status changeClusterSettings(const InitFlags& flags, const GenerationFlags& asked,
                             const Membership& here, Nanos patience)
{
    const std::uint32_t present = here.roster.partitions;
    const std::uint32_t wanted = flags.roster.partitions;
    const ChangeRequest request{
        asked.reprocess ? Reprocessing::kAlsoIfUnchanged : Reprocessing::kForbidden, asked.fromNow,
        wanted != 0 && (wanted != present || !flags.hasSettings())};
    std::optional<RunWords> job;
    if (flags.hasSettings()) {
        FS_TRY(const Bytes settings, readJobSettings(flags));
        FS_TRY(job, jobWordsOf(flags, settings));
    }
    ClusterChange change({changeHostOf(flags.folder),
                          flags.folder,
                          here,
                          std::move(job),
                          wanted,
                          {},
                          patience,
                          asked.acceptPartial});
    // Repeating the command must not recompute what the edit has kept.
    if (asked.reprocess && !request.repartitions && change.wasInterrupted()) {
        FS_TRY_STATUS(printPlannedChange("resume: an interrupted command has made this change"));
        return asked.dryRun ? Status{} : GenerationNote::remove(flags.folder);
    }
    const Result<ChangePlan> plan = change.plan(request);
    if (plan.ok() ? !plan->edit && plan->method != JobMethod::kStart
                  : plan.error().reason == ErrorReason::kDifferentJob || !flags.hasSettings())
        FS_TRY_STATUS(checkGenerationFlags(flags, asked));
    if (!plan.ok()) return plan.error();
    FS_TRY_STATUS(checkConfirmed(*plan, asked));
    const std::string partitions = std::to_string(wanted != 0 ? wanted : present) + " partitions";
    if (asked.dryRun) return printPlannedChange(dryRunLine(*plan, partitions));
    for (const std::string& phrase : plan->describe())
        say(phrase);
    FS_TRY_STATUS(change.execute(*plan));
    if (plan->method == JobMethod::kSettings) say("the engine restarts with these settings");
    if (plan->method == JobMethod::kNothing)
        say(request.repartitions ? "the cluster already has " + partitions
                                 : "these settings are already in effect");
    return {};
}

}  // namespace foreshard
