#include "app/cli/job_deployment.h"

#include "app/cli/run_settings.h"
#include "app/deploy/version_log.h"
#include "app/generation/generation_note.h"
#include "app/generation/sink_history.h"
#include "app/host/pipeline_options.h"
#include "app/partition/partition_options.h"
#include "app/settings/config_line.h"
#include "engine/cluster/membership/partition_count.h"
#include "engine/common/base/error_reason.h"
#include "engine/connectors/format/source_kinds.h"
#include "engine/query/pipeline/table/describe_job.h"

#include <sstream>
#include <sys/stat.h>

namespace foreshard {
namespace {

constexpr Nanos kPlanPatience = 10s;
constexpr Nanos kDeployPatience = 60s;

Bytes settingsAsWritten(const Bytes& stored)
{
    Bytes settings = withoutStoredPlan(stored);
    if (settings.ends_with(kCurrentRulesLine)) settings.erase(settings.rfind(kCurrentRulesLine));
    return settings;
}

// Only the query comes from the client. Other settings could start programs on the machines.
Result<Bytes> settingsWithQuery(const Roster& roster, const std::string& sql)
{
    const std::string query = formatConfigLine("query", {ConfigValue::Kind::kString, {sql}});
    if (roster.awaitsJob)
        return withSqlText(settingsAsWritten(roster.settings) + "[run]\n" + query);
    if (queryOfSettings(roster.settings).empty())
        return Error{Errc::kUnsupported, "the cluster's job is defined by flags"}.withAdvice(
            "replace it with `foreshard cluster settings` on one of its machines");
    std::istringstream lines(settingsAsWritten(roster.settings));
    Bytes settings;
    for (std::string line; std::getline(lines, line); settings += line + '\n')
        if (const auto parsed = parseConfigLine(line, 0); parsed.ok() && parsed->key == "query")
            line = query;
    return withSqlText(settings);
}

Result<Bytes> wantedSettings(const JobDeployment& job)
{
    const TaskRequest& request = job.request;
    if (request.command.action == JobAction::kRescale) return Bytes();
    if (request.command.action == JobAction::kRollBack)
        return settingsAsWritten(request.target.settings);
    return settingsWithQuery(job.here.roster, request.command.sql);
}

Roster rosterOfVersion(Roster roster, const StoredVersion& version)
{
    roster.generation = version.generation;
    roster.partitions = version.shown.partitions;
    roster.runStream = version.runStream;
    roster.settings = version.settings;
    roster.change = {};
    return roster;
}

bool hasSavepoint(const StoredVersion& version)
{
    return !version.cut.empty() && version.cut.size() == version.shown.partitions;
}

// Reprocessing takes a single file for complete, because the running job would notice a change.
// That proves nothing after the job has failed, or for the time of an earlier version.
Result<std::vector<std::string>> doubtsAboutFiles(const JobDeployment& job)
{
    const JobVersion& target = job.request.target.shown;
    FS_TRY(const Bytes settings, wantedSettings(job));
    FS_TRY(const RunWords words, runWordsOf(settings));
    FS_TRY(const std::vector<std::string> sources, sourceUrisOf(words));
    std::vector<std::string> doubts;
    for (const std::string& source : sources) {
        const Result<SourceUri> uri = parseSourceUri(source);
        struct stat file = {};
        if (!uri.ok() || uri->kind != SourceKind::kFile || ::stat(uri->path.c_str(), &file) != 0
            || !S_ISREG(file.st_mode))
            continue;
        const WallMillis changedMs = file.st_ctim.tv_sec * 1000 + file.st_ctim.tv_nsec / 1'000'000;
        if (target.number != 0 && changedMs > target.createdMs)
            doubts.push_back(
                uri->path + " has changed since that version was deployed, and may have lost rows");
        else if (target.number == 0 && job.request.hasFailed)
            doubts.push_back(uri->path
                             + " may have lost rows, which a failure of the job leaves unchecked");
    }
    return doubts;
}

// The confirmation of a partial plan also accepts this.
Status noteSinkHistory(const JobDeployment& job, JobChangePlan& plan)
{
    FS_TRY(const Bytes settings, wantedSettings(job));
    FS_TRY(const RunWords words, runWordsOf(settings + kCurrentRulesLine));
    FS_TRY(const EngineHostOptions options, partitionedJobOptions(words, job.here.roster));
    for (const SinkUri& sink : sinkSettingsOf(options).sinks)
        if (historyForSink(options.edge.schema, sink) == SinkHistory::kOptional)
            plan.notes.push_back("sink " + sink.uri
                                 + " receives only new outputs if the input exceeds retain-bytes");
    return {};
}

Status reprocessAll(const JobDeployment& job, const InitFlags& flags, GenerationFlags asked,
                    Nanos patience)
{
    FS_TRY(const std::vector<std::string> doubts, doubtsAboutFiles(job));
    if (!doubts.empty() && !asked.acceptPartial)
        return Error{Errc::kGap, doubts.front(), ErrorReason::kNeedsPartial}.withAdvice(
            "review the plan again");
    asked.reprocess = true;
    FS_TRY_STATUS(startGeneration(flags, asked, job.here, patience));
    if (asked.plan == nullptr || (doubts.empty() && !asked.plan->isPartial)) return {};
    asked.plan->isPartial = true;
    asked.plan->notes.insert(asked.plan->notes.end(), doubts.begin(), doubts.end());
    return noteSinkHistory(job, *asked.plan);
}

Status runMethod(const JobDeployment& job, JobMethod method, GenerationFlags asked)
{
    const TaskRequest& request = job.request;
    const Nanos patience = request.isDryRun ? kPlanPatience : kDeployPatience;
    const Error stale{Errc::kStale, "the plan does not fit the job: try again"};
    asked.earlierStreams = request.sinkStreams;
    InitFlags flags;
    flags.folder = job.folder;
    flags.configFile = [] { return std::string(); };
    flags.roster.partitions = partitionCountOf(job.here.roster);
    FS_TRY(flags.settings, wantedSettings(job));
    if (job.here.roster.awaitsJob != (method == JobMethod::kStart)) return stale;
    switch (method) {
        case JobMethod::kNothing:
            return {};
        case JobMethod::kStart:
            return startFirstJob(flags, asked, job.here, patience);
        case JobMethod::kSettings:
            return replaceSettings(flags, asked, job.here, patience);
        case JobMethod::kEdit: {
            FS_TRY(const bool isEdit, editClusterJob(flags, asked, job.here, patience));
            return isEdit || asked.dryRun ? Status{} : stale;
        }
        case JobMethod::kReprocess:
            return reprocessAll(job, flags, asked, patience);
        case JobMethod::kSavepoint:
            if (!hasSavepoint(request.target)) return stale;
            flags.roster = rosterOfVersion(job.here.roster, request.target);
            return returnToSavepoint(flags, asked, job.here, request.target.cut, patience);
        case JobMethod::kRepartition:
            flags.roster.partitions = request.command.partitions;
            return startGeneration(flags, asked, job.here, patience);
    }
    return stale;
}

// The plan has kNothing if the method does not apply.
Result<JobChangePlan> tryMethod(const JobDeployment& job, JobMethod method)
{
    JobChangePlan plan;
    GenerationFlags asked;
    asked.dryRun = true;
    asked.acceptPartial = method != JobMethod::kRepartition;
    asked.plan = &plan;
    FS_TRY_STATUS(runMethod(job, method, asked));
    return plan;
}

bool isExactPlan(const Result<JobChangePlan>& plan)
{
    return plan.ok() && plan->method != JobMethod::kNothing && !plan->isPartial;
}

Result<JobChangePlan> planReplacement(const JobDeployment& job)
{
    const TaskRequest& request = job.request;
    Result<JobChangePlan> edit =
        request.isFailing ? JobChangePlan() : tryMethod(job, JobMethod::kEdit);
    if (isExactPlan(edit)) return edit;
    if (edit.ok() && edit->method == JobMethod::kNothing) {
        Result<JobChangePlan> settings = tryMethod(job, JobMethod::kSettings);
        if (settings.ok() || settings.error().reason != ErrorReason::kDifferentJob) return settings;
    }
    Result<JobChangePlan> whole = tryMethod(job, JobMethod::kReprocess);
    if (whole.ok() && !edit.ok())
        whole->notes.push_back("no output is kept: " + edit.error().withoutAdvice().message);
    if (isExactPlan(whole)) return whole;
    std::string obstacle;
    const bool skipsSavepoint =
        static_cast<JobMethod>(request.command.method) == JobMethod::kReprocess;
    if (hasSavepoint(request.target) && !skipsSavepoint) {
        Result<JobChangePlan> saved = tryMethod(job, JobMethod::kSavepoint);
        if (saved.ok()) return saved;
        obstacle = saved.error().withoutAdvice().message;
    }
    const bool prefersEdit = edit.ok() ? edit->method != JobMethod::kNothing : !whole.ok();
    Result<JobChangePlan>& best = prefersEdit ? edit : whole;
    if (best.ok() && !obstacle.empty())
        best->notes.push_back("the savepoint of that version cannot be used: " + obstacle);
    return best;
}

Status deleteExpiredGeneration(const JobDeployment& job)
{
    const StoredVersion& version = job.request.expired;
    // The names of an undivided job's streams differ.
    if (version.shown.partitions == 0) return {};
    NextGeneration old;
    old.roster = rosterOfVersion(job.here.roster, version);
    old.roster.generation = storageOf(old.roster);
    FS_TRY(old.words, runWordsOf(version.settings));
    FS_TRY(const GenerationNote note, GenerationNote::of(old));
    return note.deleteGeneration(job.here.roster);
}

Result<std::vector<NamedOutput>> outputsOfSettings(const Bytes& settings, const Roster& roster)
{
    FS_TRY(const RunWords words, runWordsOf(settings));
    FS_TRY(const EngineHostOptions options, partitionedJobOptions(words, roster));
    FS_TRY(JobDescription description, describeJob(options.edge.schema));
    return std::move(description.outputs);
}

// For a method that keeps no output.
Status noteOutputs(const JobDeployment& job, JobChangePlan& plan)
{
    const Roster& roster = job.here.roster;
    FS_TRY(const Bytes settings, wantedSettings(job));
    FS_TRY(const auto outputs, outputsOfSettings(settings + kCurrentRulesLine, roster));
    const char* const fate = plan.method == JobMethod::kSavepoint
                                 ? " is restored from the savepoint"
                                 : " is computed from the sources";
    auto place = plan.notes.begin();
    for (const NamedOutput& output : outputs)
        place = plan.notes.insert(place, output.name + fate) + 1;
    if (roster.awaitsJob) return {};
    FS_TRY(const auto before, outputsOfSettings(roster.settings, roster));
    for (const NamedOutput& output : before)
        if (std::ranges::count(outputs, output.name, &NamedOutput::name) == 0)
            place = plan.notes.insert(place, output.name + " is removed") + 1;
    return {};
}

}  // namespace

Result<JobChangePlan> JobDeployment::plan() const
{
    const bool rescales = request.command.action == JobAction::kRescale;
    FS_TRY(JobChangePlan made, here.roster.awaitsJob ? tryMethod(*this, JobMethod::kStart)
                               : rescales            ? tryMethod(*this, JobMethod::kRepartition)
                                                     : planReplacement(*this));
    const auto keepNothing = {JobMethod::kStart, JobMethod::kReprocess, JobMethod::kSavepoint};
    if (std::ranges::count(keepNothing, made.method) > 0) FS_TRY_STATUS(noteOutputs(*this, made));
    if (isUndivided(here.roster) && made.method >= JobMethod::kEdit)
        made.notes.emplace_back(
            "the job becomes partitioned: every node receives its settings, and files and NATS "
            "subjects get a name per partition");
    return made;
}

Status JobDeployment::apply() const
{
    const ManageJobCommand& command = request.command;
    const auto method = static_cast<JobMethod>(command.method);
    GenerationFlags asked;
    asked.reprocess = command.reprocess;
    asked.acceptPartial = command.acceptPartial;
    asked.task = {say, isCancelled, request.isFailing};
    FS_TRY_STATUS(runMethod(*this, method, asked));
    if (method < JobMethod::kEdit) return {};
    if (const Status deleted = deleteExpiredGeneration(*this); !deleted.ok())
        say("an old generation was not deleted: " + deleted.error().message);
    return {};
}

}  // namespace foreshard
