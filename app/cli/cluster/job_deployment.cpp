#include "app/cli/cluster/job_deployment.h"

#include "app/cli/cluster/cluster_change.h"
#include "app/cli/run/run_settings.h"
#include "engine/cluster/membership/partition_count.h"
#include "engine/common/base/error_reason.h"
#include "engine/connectors/format/source_kinds.h"
#include "engine/server/config/config_line.h"
#include "engine/server/deploy/version_log.h"
#include "engine/server/generation/generation_note.h"
#include "engine/server/generation/sink_history.h"
#include "engine/server/host/pipeline_options.h"
#include "engine/server/partition/partition_options.h"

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
Status noteDoubtsAboutFiles(const TaskRequest& request, const RunWords& words,
                            std::vector<std::string>& doubts)
{
    const JobVersion& target = request.target.shown;
    FS_TRY(const std::vector<std::string> sources, sourceUrisOf(words));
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
        else if (target.number == 0 && request.hasFailed)
            doubts.push_back(uri->path
                             + " may have lost rows, which a failure of the job leaves unchecked");
    }
    return {};
}

Status examineHistory(const TaskRequest& request, const NextGeneration& next, ChangePlan& plan)
{
    FS_TRY_STATUS(noteDoubtsAboutFiles(request, next.words, plan.losses));
    if (!plan.isPartial()) return {};
    plan.mayHaveLostPosition = plan.mayHaveLostPosition || request.hasFailed;
    // The confirmation of a partial plan also accepts this.
    FS_TRY(const EngineHostOptions options, partitionedJobOptions(next.words, next.roster));
    for (const SinkUri& sink : sinkSettingsOf(options).sinks)
        if (historyForSink(options.edge.schema, sink) == SinkHistory::kOptional)
            plan.losses.push_back("sink " + sink.uri
                                  + " receives only new outputs if the input exceeds retain-bytes");
    return {};
}

Result<ClusterChange::Options> changeOptionsOf(const JobDeployment& job)
{
    const TaskRequest& request = job.request;
    const ManageJobCommand& command = request.command;
    ClusterChange::Options options{{},
                                   job.here,
                                   request.isDryRun ? kPlanPatience : kDeployPatience,
                                   command.acceptPartial,
                                   GenerationTask{job.say, job.isCancelled, request.isFailing},
                                   request.sinkStreams};
    InitFlags& flags = options.flags;
    flags.folder = job.folder;
    flags.configFile = [] { return std::string(); };
    flags.roster.partitions =
        command.action == JobAction::kRescale ? command.partitions : job.here.roster.partitions;
    FS_TRY(flags.settings, wantedSettings(job));
    if (command.action == JobAction::kRollBack) {
        FS_TRY(const RunWords target, runWordsOf(request.target.settings));
        flags.previousPlan = target.storedPlan;
    }
    const bool skipsSavepoint = static_cast<JobMethod>(command.method) == JobMethod::kReprocess;
    if (hasSavepoint(request.target) && !skipsSavepoint)
        options.savepoint = {rosterOfVersion(job.here.roster, request.target), request.target.cut};
    options.examineHistory = std::bind_front(examineHistory, std::cref(request));
    return options;
}

}  // namespace

Result<JobChangePlan> JobDeployment::plan() const
{
    const ManageJobCommand& command = request.command;
    const ChangeRequest wanted{Reprocessing::kAlsoIfEditFails,
                               static_cast<JobMethod>(command.method) == JobMethod::kContinue,
                               command.action == JobAction::kRescale};
    FS_TRY(ClusterChange::Options options, changeOptionsOf(*this));
    FS_TRY(const ChangePlan made, ClusterChange(std::move(options)).plan(wanted));
    return made.report();
}

Status JobDeployment::apply() const
{
    const ManageJobCommand& command = request.command;
    const auto method = static_cast<JobMethod>(command.method);
    FS_TRY(ClusterChange::Options options, changeOptionsOf(*this));
    ClusterChange change(std::move(options));
    FS_TRY(const ChangePlan made, change.plan({.confirmed = method}));
    if (made.isPartial() && !command.acceptPartial)
        return Error{Errc::kGap, made.losses.front(), ErrorReason::kNeedsPartial}.withAdvice(
            "review the plan again");
    if (made.discards && !command.reprocess)
        return Error{Errc::kStale, "the plan now discards results: review it again"};
    return change.execute(made);
}

Status JobDeployment::deleteExpiredGeneration() const
{
    const StoredVersion& version = request.expired;
    // A version from before the conversion of its cluster has left no savepoint.
    if (version.shown.partitions == 0) return {};
    NextGeneration old;
    old.roster = rosterOfVersion(here.roster, version);
    old.roster.generation = storageOf(old.roster);
    FS_TRY(old.words, runWordsOf(version.settings));
    FS_TRY(const GenerationNote note, GenerationNote::of(old));
    return note.deleteGeneration(here.roster);
}

}  // namespace foreshard
