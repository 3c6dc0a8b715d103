// `foreshard cluster settings` in each of its forms.
#include "app/cli/cluster_command.h"
#include "app/cli/commands.h"
#include "app/cli/run_settings.h"
#include "app/cli/source_verdict.h"
#include "app/generation/generation_note.h"
#include "app/generation/generation_switch.h"
#include "app/machine/cluster_client.h"
#include "app/partition/partition_options.h"
#include "app/partition/settings_change.h"
#include "engine/common/model/job.h"
#include "engine/connectors/drivers/sources.h"
#include "engine/connectors/format/source_kinds.h"
#include "engine/dataflow/shuffle/partition_plan.h"
#include "engine/job/directory/stream_words.h"
#include "engine/job/edit/job_edit.h"
#include "engine/query/pipeline/plan_layout.h"
#include "engine/query/pipeline/table/describe_job.h"

namespace foreshard {
namespace {

Status checkHasGenerations(const InitFlags& flags, const Roster& roster)
{
    if (roster.replica.empty())
        return Error{Errc::kUnsupported,
                     "--partitions, --reprocess and changes of the query need a broker"}
            .withAdvice(
                "take a backup, and create a cluster with `cluster init --from` and --replica");
    if (isUndivided(roster) && flags.roster.partitions == 0)
        return Error{Errc::kInvalid, "a new generation has partitions, which every node may run"}
            .withAdvice("add --partitions, which may be 1");
    if (roster.dataFormat < kFirstFormatWithGenerations)
        return Error{Errc::kUnsupported, "the cluster still writes an older data format"}
            .withAdvice("upgrade every machine first");
    return {};
}

Status checkGenerationFlags(const InitFlags& flags, const GenerationFlags& asked)
{
    if (!asked.reprocess && asked.acceptPartial)
        return Error{Errc::kInvalid, "--accept-partial needs --reprocess"};
    if (!asked.reprocess && flags.hasSettings())
        return Error{Errc::kInvalid, "--partitions keeps the job's settings"}.withAdvice(
            "change them with a separate command, or add --reprocess");
    return {};
}

// The stored plan has the shuffles of the old generation. Only reprocessing compiles the job again.
Result<Bytes> nextSettings(const InitFlags& flags, const Roster& roster, bool reprocesses)
{
    if (!flags.hasSettings()) {
        FS_TRY(const RunWords words, runWordsOf(roster.settings));
        FS_TRY(const std::string plan, sql::withoutShuffles(words.storedPlan));
        Bytes settings = withoutStoredPlan(roster.settings);
        if (!reprocesses && !plan.empty()) addStoredPlan(settings, plan);
        return settings;
    }
    FS_TRY(const Bytes settings, readJobSettings(flags));
    return settings + kCurrentRulesLine;
}

Status planGeneration(const InitFlags& flags, const GenerationFlags& asked, NextGeneration& next)
{
    Roster& roster = next.roster = next.cluster.here.roster;
    roster.generation = SystemRandom().next() | 1U;
    roster.runSchema.clear();
    if (flags.roster.partitions != 0) roster.partitions = flags.roster.partitions;
    // A new job has new stream ids, so that the sinks refuse the old one.
    roster.runStream =
        partitionStream(asked.reprocess ? roster.generation : sinkClusterOf(roster), 0);
    FS_TRY(roster.settings, nextSettings(flags, roster, asked.reprocess));
    FS_TRY(const EngineHostOptions job, checkSettings(flags, roster));
    FS_TRY(const JobDescription description, describeJob(job.edge.schema));
    if (!description.storedPlan.empty()) addStoredPlan(roster.settings, description.storedPlan);
    if (roster.settings.size() > BlobWritten::kValueBytesMax)
        return Error{Errc::kInvalid, "the job and its plan exceed 64 KiB: shorten the job"};
    FS_TRY(next.words, runWordsOf(roster.settings));
    FS_TRY(const auto notes, scalingNotes(job.edge, roster.partitions));
    for (const std::string& note : notes)
        say(note);
    return {};
}

Status checkFewRejects(const SourceSnapshot& source)
{
    if (RejectLimit().check(source, true).ok()) return {};
    return Error{Errc::kInvalid,
                 "the new job rejects " + std::to_string(source.recordsRejected)
                     + " rows, the first because: " + rejectReasonText(source.firstReject.reason)}
        .withAdvice("correct the job");
}

Status printPlannedChange(std::string text, const std::vector<std::string>& notes)
{
    for (const std::string& note : notes)
        text.append("; ").append(note);
    if (writeOut(text + '\n')) return {};
    return Error{Errc::kIo, "write the result: standard output is closed or full"};
}

// False: the plan is to be printed.
bool storePlan(const GenerationFlags& asked, JobChangePlan plan)
{
    if (asked.plan != nullptr) *asked.plan = std::move(plan);
    return asked.plan != nullptr;
}

Result<NextGeneration> beginGeneration(const InitFlags& flags, const GenerationFlags& asked,
                                       const Membership& here, Nanos patience)
{
    FS_TRY_STATUS(checkHasGenerations(flags, here.roster));
    NextGeneration next;
    next.cluster.folder = flags.folder;
    next.cluster.here = here;
    // So that sinkClusterOf() leads to the stream of an undivided job too.
    next.cluster.here.roster.runStream = outputStreamOf(here.roster, 0);
    FS_TRY(next.cluster.words, runWordsOf(here.roster.settings));
    next.cluster.patience = patience;
    next.cluster.ask = std::bind_front(askLeaderThrough, flags.folder);
    next.cluster.say = [](const std::string& text) { say(text); };
    if (asked.task) next.cluster.say = asked.task->say;
    next.task = asked.task;
    next.earlierStreams = asked.earlierStreams;
    next.acceptsPartial = asked.acceptPartial;
    next.checkRejects = checkFewRejects;
    return next;
}

Result<StreamSchema> schemaOfSettings(const Bytes& settings, const Roster& roster)
{
    FS_TRY(const RunWords words, runWordsOf(settings));
    FS_TRY(const EngineHostOptions job, partitionedJobOptions(words, roster));
    return job.edge.schema;
}

bool readsSameInputs(const JobEdit& edit)
{
    for (std::size_t i = 0; i < edit.tables.size(); ++i) {
        if (!edit.tables[i]) continue;
        const std::string& stored = sourceText(edit.storedSchema, *edit.tables[i]);
        const std::string& wanted = sourceText(edit.schema, i);
        if (stored != wanted && !isSameInput(stored, wanted)) return false;
    }
    return true;
}

// Repeating a command that was killed at its switch must not recompute what it has kept.
Result<bool> finishKilledEdit(const MachineFolder& folder, const Roster& roster, bool isDryRun)
{
    const std::optional<GenerationNote> note = GenerationNote::read(folder);
    if (!note || note->generation != roster.generation) return false;
    FS_TRY_STATUS(printPlannedChange("resume: an interrupted command has made this change", {}));
    if (!isDryRun) FS_TRY_STATUS(GenerationNote::remove(folder));
    return true;
}

Status applyClusterEdit(const InitFlags& flags, const GenerationFlags& asked, const JobEdit& edit,
                        NextGeneration next)
{
    FS_TRY_STATUS(planGeneration(flags, {}, next));
    addStoredPlan(next.roster.settings, edit.schema.operators.front().code);
    FS_TRY(next.words, runWordsOf(next.roster.settings));
    FS_TRY_STATUS(checkControlSettings(next.cluster.words, next.words));
    next.acceptsPartial = next.acceptsPartial || asked.dryRun;
    FS_TRY(const JobChangePlan preview, checkEditing(next, edit));
    // Confirming a change that leaves all outputs as they are reprocesses the whole job.
    if (storePlan(asked, preview.discards && !edit.changesOutputs() ? JobChangePlan() : preview))
        return {};
    std::string text;
    for (const std::string& note : preview.notes)
        text.append(text.empty() ? "" : "; ").append(note);
    if (asked.dryRun)
        return printPlannedChange((preview.discards ? "reprocess: " : "apply: ") + text, {});
    if (preview.discards && !asked.reprocess)
        return Error{Errc::kInvalid, "these settings describe a different job: " + text}.withAdvice(
            "add --reprocess to confirm that");
    say(text);
    return editJob(next, edit);
}

}  // namespace

Status checkGenerationIsCurrent(const MachineFolder& folder, const Roster& roster, Nanos patience)
{
    if (roster.replica.empty() || roster.dataFormat < kFirstFormatWithGenerations) return {};
    // Abandoning no generation changes nothing.
    GenerationAsked nothing;
    nothing.change.step = GenerationStep::kAbandoned;
    FS_TRY(const Roster newest, askLeader(folder.keys(), roster, nothing, patience));
    if (newest.generation == roster.generation) return {};
    return Error{Errc::kStale, "this machine has missed a change of the partitions or the query"}
        .withAdvice("start `foreshard serve` on it, and repeat the command");
}

Status startGeneration(const InitFlags& flags, const GenerationFlags& asked, const Membership& here,
                       Nanos patience)
{
    FS_TRY(NextGeneration next, beginGeneration(flags, asked, here, patience));
    FS_TRY_STATUS(checkGenerationFlags(flags, asked));
    FS_TRY_STATUS(planGeneration(flags, asked, next));
    const std::string count = std::to_string(next.roster.partitions) + " partitions";
    if (asked.reprocess) {
        FS_TRY(const JobChangePlan plan, checkReprocessing(next));
        if (storePlan(asked, plan)) return {};
        const std::vector<std::string>& notes = plan.notes;
        if (asked.dryRun) return printPlannedChange("reprocess: with " + count, notes);
        for (const std::string& note : notes)
            say(note);
        return reprocess(next);
    }
    const bool isSame = next.roster.partitions == here.roster.partitions;
    if (storePlan(asked, {isSame ? JobMethod::kNothing : JobMethod::kRepartition})) return {};
    if (asked.dryRun)
        return printPlannedChange(
            isSame ? "resume: the job is unchanged" : "repartition: to " + count, {});
    if (!isSame) return repartition(next);
    FS_TRY_STATUS(checkGenerationIsCurrent(flags.folder, here.roster, patience));
    say("the cluster already has " + count);
    return {};
}

Status startFirstJob(const InitFlags& flags, const GenerationFlags& asked, const Membership& here,
                     Nanos patience)
{
    FS_TRY_STATUS(readJobSettings(flags));
    FS_TRY(NextGeneration next, beginGeneration(flags, asked, here, patience));
    FS_TRY_STATUS(planGeneration(flags, asked, next));
    FS_TRY(const std::vector<std::string> notes, checkFirstJob(next));
    FS_TRY(const StreamSchema schema, schemaOfSettings(next.roster.settings, next.roster));
    FS_TRY_STATUS(tryFirstRows(schema));
    if (storePlan(asked, {JobMethod::kStart, false, false, notes})) return {};
    if (asked.dryRun) return printPlannedChange("new: the cluster starts the job", notes);
    for (const std::string& note : notes)
        say(note);
    return switchToFirstJob(next);
}

Status replaceSettings(const InitFlags& flags, const GenerationFlags& asked, Membership here,
                       Nanos patience)
{
    FS_TRY(const RunWords before, runWordsOf(here.roster.settings));
    const std::string inForce = here.roster.settings;
    FS_TRY(here.roster.settings, readJobSettings(flags));
    if (before.currentRules) here.roster.settings += kCurrentRulesLine;
    FS_TRY(const RunWords now, runWordsOf(here.roster.settings).during(flags.configFile()));
    FS_TRY_STATUS(checkControlSettings(before, now));
    FS_TRY(const EngineHostOptions options, checkSettings(flags, here.roster));
    FS_TRY(const std::vector<std::string> changes,
           checkSettingsChange(flags.folder, here, before, options));
    if (!before.storedPlan.empty()) addStoredPlan(here.roster.settings, before.storedPlan);
    if (asked.dryRun) {
        const bool isSame = inForce == here.roster.settings;
        if (storePlan(asked,
                      {isSame ? JobMethod::kNothing : JobMethod::kSettings, false, false, changes}))
            return {};
        if (changes.empty()) return printPlannedChange("resume: the job is unchanged", {});
        return printPlannedChange("apply: " + changes.front(),
                                  {changes.begin() + 1, changes.end()});
    }
    FS_TRY_STATUS(checkGenerationIsCurrent(flags.folder, here.roster, patience));
    if (!changes.empty()) FS_TRY_STATUS(recordJobBeforeChange(here.roster, before));
    FS_TRY_STATUS(
        askLeader(flags.folder.keys(), here.roster, SettingsAsked{here.roster.settings}, patience));
    for (const std::string& change : changes)
        say(change);
    say(inForce == here.roster.settings ? "these settings are already in effect"
                                        : "the engine restarts with these settings");
    return {};
}

Status returnToSavepoint(const InitFlags& flags, const GenerationFlags& asked,
                         const Membership& here, const SavepointCut& cut, Nanos patience)
{
    FS_TRY(NextGeneration next, beginGeneration(flags, asked, here, patience));
    Roster& roster = next.roster = flags.roster;
    roster.generation = SystemRandom().next() | 1U;
    roster.runSchema.clear();
    roster.runStream = partitionStream(roster.generation, 0);
    FS_TRY(next.words, runWordsOf(roster.settings));
    const EndedGeneration ended{flags.roster, cut};
    FS_TRY(const JobChangePlan plan, checkSavepointReturn(next, ended));
    if (storePlan(asked, plan)) return {};
    if (plan.isPartial && !asked.acceptPartial)
        return Error{Errc::kGap, "input has been deleted since the plan was made: try again"};
    return reprocessFromSavepoint(next, ended);
}

Status checkControlSettings(const RunWords& before, const RunWords& now)
{
    if ((now.shards == 0 || now.shards == before.shards) && now.routing == before.routing
        && now.policy == before.policy && now.balance == before.balance)
        return {};
    return Error{Errc::kInvalid,
                 "shards, routing, policy and balance are stored in the control log: leave "
                 "them unchanged, and use `ctl rescale`, `ctl policy` or `ctl balance`"};
}

Result<bool> editClusterJob(const InitFlags& flags, const GenerationFlags& asked,
                            const Membership& here, Nanos patience)
{
    const Roster& roster = here.roster;
    const std::uint32_t partitions = partitionCountOf(roster);
    if (!flags.hasSettings()
        || (flags.roster.partitions != 0 && flags.roster.partitions != partitions))
        return false;
    FS_TRY(const Bytes settings, nextSettings(flags, roster, true));
    const Result<StreamSchema> stored = schemaOfSettings(roster.settings, roster);
    const Result<StreamSchema> wanted = schemaOfSettings(settings, roster);
    // The other forms of the command report these errors with their context.
    if (!stored.ok() || !wanted.ok()) return false;
    const auto found = JobEdit::between(*stored, *wanted, partitions);
    if (isSameStream(*stored, *wanted)) {
        const bool wasEdited = found.ok() && *found && sql::hasPinnedSlots((*found)->storedPlan);
        if (!asked.reprocess || !wasEdited) return false;
        return finishKilledEdit(flags.folder, roster, asked.dryRun);
    }
    if (!found.ok()) return found.error();
    const std::optional<JobEdit>& edit = *found;
    if (!edit || !edit->keepsAnOutput() || !readsSameInputs(*edit)
        || (asked.reprocess && !edit->changesOutputs()))
        return false;
    FS_TRY(NextGeneration next, beginGeneration(flags, asked, here, patience));
    FS_TRY_STATUS(applyClusterEdit(flags, asked, *edit, std::move(next)));
    return true;
}

}  // namespace foreshard
