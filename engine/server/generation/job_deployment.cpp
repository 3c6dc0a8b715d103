#include "engine/server/generation/job_deployment.h"

#include "engine/cluster/membership/partition_count.h"
#include "engine/common/base/error_reason.h"
#include "engine/connectors/format/source_kinds.h"
#include "engine/server/config/stored_settings.h"
#include "engine/server/generation/generation_note.h"
#include "engine/server/generation/sink_history.h"
#include "engine/server/host/pipeline_options.h"
#include "engine/server/partition/partition_options.h"

#include <sys/stat.h>

namespace foreshard {
namespace {

constexpr Nanos kPlanPatience = 10s;
constexpr Nanos kDeployPatience = 60s;

// Only the query comes from the client. Other settings could start programs on the machines.
Result<RunWords> wantedWords(const JobDeployment& job)
{
    const ManageJobCommand& command = job.request.command;
    if (command.action == JobAction::kRollBack) return decodeSettings(job.request.target.settings);
    FS_TRY(RunWords words, decodeSettings(job.here.roster.settings));
    if (!job.here.roster.awaitsJob && words.sql.empty())
        return Error{Errc::kUnsupported, "the cluster's job is defined by flags"}.withAdvice(
            "replace it with `foreshard cluster settings` on one of its machines");
    FS_TRY(words.sql, sqlToStore(command.sql));
    return words;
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
    ClusterChange::Options options{job.host,
                                   job.folder,
                                   job.here,
                                   {},
                                   job.here.roster.awaitsJob ? 0 : job.here.roster.partitions,
                                   {},
                                   request.isDryRun ? kPlanPatience : kDeployPatience,
                                   command.acceptPartial,
                                   GenerationTask{job.say, job.isCancelled, request.isFailing},
                                   request.sinkStreams};
    if (command.action == JobAction::kRescale) {
        options.partitions = command.partitions;
    } else {
        FS_TRY(RunWords wanted, wantedWords(job));
        options.previousPlan = std::exchange(wanted.storedPlan, {});
        wanted.currentRules = true;
        options.wanted = std::move(wanted);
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
    FS_TRY(old.words, decodeSettings(version.settings));
    FS_TRY(const GenerationNote note, GenerationNote::of(old));
    return note.deleteGeneration(here.roster);
}

}  // namespace foreshard
