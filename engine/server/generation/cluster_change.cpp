#include "engine/server/generation/cluster_change.h"

#include "engine/cluster/membership/format_policy.h"
#include "engine/cluster/membership/roster_core.h"
#include "engine/common/base/error_reason.h"
#include "engine/common/model/job/job.h"
#include "engine/connectors/broker/broker_address.h"
#include "engine/connectors/drivers/sinks.h"
#include "engine/connectors/drivers/sources.h"
#include "engine/connectors/format/source_kinds.h"
#include "engine/dataflow/shuffle/partition_plan.h"
#include "engine/job/change/job_record.h"
#include "engine/job/directory/sink_name.h"
#include "engine/job/directory/stream_words.h"
#include "engine/job/edit/sink_edit.h"
#include "engine/query/pipeline/plan_codec.h"
#include "engine/query/pipeline/plan_layout.h"
#include "engine/query/pipeline/table/describe_job.h"
#include "engine/server/config/stored_settings.h"
#include "engine/server/generation/generation_note.h"
#include "engine/server/generation/left_slots.h"
#include "engine/server/host/pipeline_options.h"
#include "engine/server/machine/cluster_client.h"
#include "engine/server/partition/default_partitions.h"
#include "engine/server/partition/partition_options.h"
#include "engine/server/partition/settings_change.h"
#include "engine/server/sql/sql_job.h"

namespace foreshard {
namespace {

// The stored plan has the shuffles of the old generation. Only reprocessing compiles the job again.
Result<RunWords> nextWords(const ClusterChange::Options& change, bool reprocesses)
{
    if (change.wanted) return *change.wanted;
    FS_TRY(RunWords words, decodeSettings(change.here.roster.settings));
    FS_TRY(words.storedPlan, sql::withoutShuffles(words.storedPlan));
    if (reprocesses) words.storedPlan.clear();
    return words;
}

Result<EngineHostOptions> compileWanted(const ClusterChange::Options& change, RunWords words,
                                        const Roster& roster)
{
    words.previousPlan = change.previousPlan;
    FS_TRY(EngineHostOptions job, partitionedJobOptions(words, roster));
    warnOfFileSinks(job, change.host.warn);
    return job;
}

Status storeNextPlan(const std::string& plan, NextGeneration& next)
{
    next.words.storedPlan = plan;
    next.roster.settings = encodeSettings(next.words);
    if (next.roster.settings.size() <= BlobWritten::kValueBytesMax) return {};
    return Error{Errc::kInvalid, "the job and its plan exceed 64 KiB: shorten the job"};
}

Status planGeneration(const ClusterChange::Options& change, bool reprocesses, NextGeneration& next)
{
    Roster& roster = next.roster = next.cluster.here.roster;
    roster.generation = SystemRandom().next() | 1U;
    roster.runSchema.clear();
    if (change.partitions != 0) roster.partitions = change.partitions;
    // A new job has new stream ids, so that the sinks refuse the old one.
    roster.runStream = partitionStream(reprocesses ? roster.generation : sinkClusterOf(roster), 0);
    FS_TRY(next.words, nextWords(change, reprocesses));
    if (roster.awaitsJob && roster.choosesPartitions && change.partitions == 0) {
        FS_TRY(roster.partitions,
               defaultPartitions(next.words, roster, countOf(roster, MachineRole::kNode)));
    }
    FS_TRY(const EngineHostOptions job, compileWanted(change, next.words, roster));
    FS_TRY(const JobDescription description, describeJob(job.edge.schema));
    FS_TRY_STATUS(storeNextPlan(description.storedPlan, next));
    FS_TRY(const auto notes, scalingNotes(job.edge, roster.partitions));
    for (const std::string& note : notes)
        change.host.say(note);
    return {};
}

// A database that refuses a changed table would stop a healthy job. One that is down may return.
Status checkChangedDatabases(const RunWords& before, const RunWords& now)
{
    FS_TRY(const std::vector<std::string> wanted, sourceUrisOf(now));
    const Result<std::vector<std::string>> running = sourceUrisOf(before);
    for (const std::string& uri : wanted) {
        const Result<SourceUri> parsed = parseSourceUri(uri);
        if (!parsed.ok() || parsed->kind != SourceKind::kServer || isBrokerUri(uri)) continue;
        if (!running.ok() || std::ranges::count(*running, uri) > 0) continue;
        const Result<SourceSample> tried = testSource(uri);
        if (!tried.ok() && tried.error().code == Errc::kInvalid
            && tried.error().reason != ErrorReason::kNoCredentials)
            return tried.error();
    }
    return {};
}

Result<SinkSettings> jobOfSettings(const ClusterChange::Options& change, Result<RunWords> settings,
                                   const Roster& roster)
{
    FS_TRY(RunWords words, std::move(settings));
    words.previousPlan = change.previousPlan;
    if (const Result<RunWords> running = decodeSettings(roster.settings);
        running.ok() && words.storedPlan.empty())
        words.editedPlan = running->storedPlan;
    FS_TRY(const EngineHostOptions job, partitionedJobOptions(words, roster));
    return sinkSettingsOf(job);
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

bool hasStoredRows(const std::vector<SinkUri>& stored, const Roster& before, const ChangePlan& plan,
                   const SinkUri& sink)
{
    const std::string output =
        plan.edit ? storedOutputOf(*plan.edit, sink).value_or(sink.output) : sink.output;
    return std::ranges::any_of(stored, [&](const SinkUri& one) {
        return one.output == output
               && isSameSink(sinkOfPartition(one, before, 0).uri,
                             sinkOfPartition(sink, before, 0).uri);
    });
}

// kStale: the cluster has switched while this machine was down.
Status checkGenerationIsCurrent(const MachineFolder& folder, const Roster& roster, Nanos patience)
{
    FS_TRY_STATUS(checkIsConverted(roster));
    if (roster.replica.empty()) return {};
    // Abandoning no generation changes nothing.
    GenerationAsked nothing;
    nothing.change.step = GenerationStep::kAbandoned;
    FS_TRY(const Roster newest, askLeader(folder.keys(), roster, nothing, patience));
    if (newest.generation == roster.generation) return {};
    return Error{Errc::kStale, "this machine has missed a change of the partitions or the query"}
        .withAdvice("start `foreshard serve` on it, and repeat the command");
}

Status checkControlSettings(const RunWords& before, const RunWords& now)
{
    // Earlier releases had `promise` as their default.
    const auto policyOf = [](const RunWords& words) {
        return words.policy == "promise" ? std::string() : words.policy;
    };
    if ((now.shards == 0 || now.shards == before.shards) && now.routing == before.routing
        && policyOf(now) == policyOf(before) && now.balance == before.balance)
        return {};
    return Error{Errc::kInvalid,
                 "shards, routing, policy and balance are stored in the control log: leave "
                 "them unchanged, and use `ctl reshard`, `ctl policy` or `ctl balance`"};
}

Status examineFirstJob(const ClusterChange::Options& change, NextGeneration& next, ChangePlan& plan)
{
    if (!change.wanted) return noJobConfigured();
    FS_TRY_STATUS(planGeneration(change, false, next));
    FS_TRY(plan.notes, checkFirstJob(next));
    FS_TRY(const SinkSettings job, jobOfSettings(change, next.words, next.roster));
    return tryFirstRows(job.schema);
}

Status examineEditing(const ClusterChange::Options& change, NextGeneration& next, ChangePlan& plan)
{
    FS_TRY_STATUS(planGeneration(change, false, next));
    FS_TRY_STATUS(storeNextPlan(plan.edit->schema.operators.front().code, next));
    FS_TRY_STATUS(checkControlSettings(next.cluster.words, next.words));
    return checkEditing(next, plan);
}

Status examineSavepoint(const EndedGeneration& ended, NextGeneration& next, ChangePlan& plan)
{
    Roster& roster = next.roster = ended.roster;
    roster.generation = SystemRandom().next() | 1U;
    roster.runSchema.clear();
    roster.runStream = partitionStream(roster.generation, 0);
    FS_TRY(next.words, decodeSettings(roster.settings));
    return checkSavepointReturn(next, ended, plan);
}

}  // namespace

Error noJobConfigured()
{
    return Error{Errc::kInvalid,
                 "no job is configured: pass --config FILE, with the flags of `foreshard run` "
                 "in its [run] section, or --sql FILE"};
}

void warnOfFileSinks(const EngineHostOptions& job,
                     const std::function<void(const std::string&)>& warn)
{
    if (std::ranges::any_of(sinkSettingsOf(job).sinks, isOnDisk))
        warn("the sink is a file: every machine must reach it at the same path");
}

ClusterChange::ClusterChange(Options options) : options_(std::move(options))
{
    if (const Result<RunWords> running = decodeSettings(roster_.settings);
        running.ok() && options_.previousPlan.empty())
        options_.previousPlan = running->storedPlan;
    FS_CHECK(!options_.wanted || options_.wanted->storedPlan.empty());
}

ChangeFacts ClusterChange::gatherFacts() const
{
    ChangeFacts facts{.hasJob = !roster_.awaitsJob,
                      .partitions = roster_.partitions,
                      .isFailing = options_.task && options_.task->replacesFailingJob,
                      .hasSavepoint = options_.savepoint.has_value()};
    const Result<SinkSettings> stored =
        jobOfSettings(options_, decodeSettings(roster_.settings), roster_);
    const Result<SinkSettings> wanted =
        options_.wanted ? jobOfSettings(options_, *options_.wanted, roster_) : stored;
    if (!wanted.ok()) return facts;
    facts.wanted = wanted->schema;
    facts.sinks = wanted->sinks;
    std::vector<SinkUri> bound;
    if (facts.hasJob && stored.ok()) {
        facts.stored = stored->schema;
        facts.isSameQuery = isSameStream(stored->schema, wanted->schema);
        bound = stored->sinks;
    }
    facts.omittedSinks = compareSinkNames(namesOfSinks(bound), facts.sinks).omitted;
    facts.isBound = std::bind_front(hasStoredRows, std::move(bound), std::cref(roster_));
    return facts;
}

bool ClusterChange::wasInterrupted() const
{
    const std::optional<GenerationNote> note = GenerationNote::read(options_.folder);
    if (!note || note->generation != roster_.generation || !options_.wanted) return false;
    const ChangeFacts facts = gatherFacts();
    if (!facts.isSameQuery || !facts.stored) return false;
    const Result<JobDescription> job = describeJob(*facts.stored);
    const Result<sql::Plan> stored = job.ok() ? sql::decodePlan(job->storedPlan) : job.error();
    return stored.ok() && sql::hasPinnedSlots(*stored);
}

Result<ChangePlan> ClusterChange::plan(const ChangeRequest& request)
{
    ChangeFacts facts = gatherFacts();
    facts.examine = std::bind_front(&ClusterChange::examine, this);
    FS_TRY(ChangePlan made, planChange(request, facts));
    if (made.method != JobMethod::kNothing) FS_TRY_STATUS(checkMayStoreSettings(roster_));
    return made;
}

Result<NextGeneration> ClusterChange::beginGeneration() const
{
    FS_TRY_STATUS(checkIsConverted(roster_));
    NextGeneration next;
    next.cluster.folder = options_.folder;
    next.cluster.here = options_.here;
    FS_TRY(next.cluster.words, decodeSettings(roster_.settings));
    next.cluster.patience = options_.patience;
    next.cluster.ask = options_.host.ask;
    next.cluster.say = options_.task ? options_.task->say : options_.host.say;
    next.task = options_.task;
    next.earlierStreams = options_.earlierStreams;
    next.acceptsPartial = options_.acceptsPartial;
    next.checkRejects = options_.host.checkRejects;
    return next;
}

Status ClusterChange::examine(ChangePlan& plan)
{
    if (plan.method == JobMethod::kNothing) return {};
    if (plan.method == JobMethod::kSettings) return examineSettings(plan);
    if (plan.edit && !readsSameInputs(*plan.edit))
        return Error{Errc::kInvalid, "a table has another source", ErrorReason::kDifferentJob};
    FS_TRY(NextGeneration next, beginGeneration());
    FS_TRY_STATUS(examineGeneration(next, plan));
    if (plan.method != JobMethod::kStart)
        FS_TRY_STATUS(checkChangedDatabases(next.cluster.words, next.words));
    if (plan.edit || plan.discards) noteLeftSlots(next, plan);
    if (const auto wanted = sql::decodePlan(next.words.storedPlan);
        wanted.ok() && (plan.edit || plan.discards))
        std::ranges::move(notesOnInheritance(*wanted), std::back_inserter(plan.notes));
    generations_[plan.method] = std::move(next);
    return {};
}

Status ClusterChange::examineGeneration(NextGeneration& next, ChangePlan& plan) const
{
    if (plan.edit) return examineEditing(options_, next, plan);
    if (plan.method == JobMethod::kStart) return examineFirstJob(options_, next, plan);
    if (plan.method == JobMethod::kSavepoint)
        return examineSavepoint(options_.savepoint.value(), next, plan);
    FS_TRY_STATUS(planGeneration(options_, plan.method == JobMethod::kReprocess, next));
    if (plan.method == JobMethod::kRepartition) {
        if (next.roster.partitions == roster_.partitions) plan.method = JobMethod::kNothing;
        return {};
    }
    FS_TRY_STATUS(checkReprocessing(next, plan));
    return options_.examineHistory ? options_.examineHistory(next, plan) : Status{};
}

Status ClusterChange::examineSettings(ChangePlan& plan)
{
    FS_TRY(const RunWords before, decodeSettings(roster_.settings));
    Membership next = options_.here;
    if (!options_.wanted) return noJobConfigured();
    RunWords now = *options_.wanted;
    now.currentRules = before.currentRules;
    next.roster.settings = encodeSettings(now);
    FS_TRY_STATUS(checkControlSettings(before, now));
    FS_TRY_STATUS(checkChangedDatabases(before, now));
    FS_TRY(const EngineHostOptions job, compileWanted(options_, now, next.roster));
    FS_TRY(plan.notes, checkSettingsChange(options_.folder, next, before, job));
    now.storedPlan = before.storedPlan;
    settings_ = encodeSettings(std::move(now));
    if (!areSameSettings(settings_, roster_.settings)) return {};
    settings_ = roster_.settings;
    plan.method = JobMethod::kNothing;
    return {};
}

// Also sends unchanged settings, because the leader may have newer ones than this machine.
Status ClusterChange::replaceSettings(const ChangePlan& plan) const
{
    FS_TRY_STATUS(checkGenerationIsCurrent(options_.folder, roster_, options_.patience));
    if (settings_.empty()) return {};
    FS_TRY(const RunWords before, decodeSettings(roster_.settings));
    if (!plan.describe().empty()) FS_TRY_STATUS(recordJobBeforeChange(roster_, before));
    FS_TRY_STATUS(
        askLeader(options_.folder.keys(), roster_, SettingsAsked{settings_}, options_.patience));
    return {};
}

Status ClusterChange::execute(const ChangePlan& plan)
{
    switch (plan.method) {
        case JobMethod::kStart:
            return switchToFirstJob(generations_.at(plan.method));
        case JobMethod::kEdit:
        case JobMethod::kContinue:
            return editJob(generations_.at(plan.method), plan);
        case JobMethod::kReprocess:
            return reprocess(generations_.at(plan.method));
        case JobMethod::kSavepoint:
            return reprocessFromSavepoint(generations_.at(plan.method), options_.savepoint.value());
        case JobMethod::kRepartition:
            return repartition(generations_.at(plan.method));
        case JobMethod::kNothing:
        case JobMethod::kSettings:
            break;
    }
    return replaceSettings(plan);
}

}  // namespace foreshard
