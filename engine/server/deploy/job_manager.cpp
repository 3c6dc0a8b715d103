#include "engine/server/deploy/job_manager.h"

#include "engine/cluster/membership/partition_count.h"
#include "engine/cluster/overview/command_routes.h"
#include "engine/cluster/partition/savepoint/generation_coordinator.h"
#include "engine/common/base/partition_share.h"
#include "engine/common/model/peer_key.h"
#include "engine/common/model/plain_text.h"
#include "engine/control/view/command_reply.h"
#include "engine/query/pipeline/table/sql_words.h"
#include "engine/query/pipeline/table/stored_plan.h"
#include "engine/server/deploy/generation_cleaner.h"
#include "engine/server/deploy/version_log.h"

#include <deque>

namespace foreshard {
namespace {

constexpr char kJobTaskKey[] = "job/task";
constexpr Nanos kOrderTaskEvery = 100ms;
constexpr Nanos kTaskSilenceMax = 15s;
// Workers that restart for other settings are still listed as running for a moment.
constexpr Nanos kRestartShowsWithin = 1s;
constexpr Nanos kNewJobFailsAfter = 15s;
constexpr double kOverloadedFrom = 2;  // see Slowdown
constexpr std::size_t kDryRunsMax = 16;
constexpr std::size_t kTaskTextBytesMax = 2000;

std::string taskTitle(const ManageJobCommand& command)
{
    switch (command.action) {
        case JobAction::kDeploy:
            return "deploy SQL";
        case JobAction::kRollBack:
            return "roll back to version " + std::to_string(command.version);
        case JobAction::kRescale:
            return "set the number of partitions to " + std::to_string(command.partitions);
        case JobAction::kBackUp:
            return "back up the job";
        case JobAction::kStop:
            return "pause the job";
        case JobAction::kResume:
            return "resume the job";
        case JobAction::kRunStatements:
        case JobAction::kCancel:
            break;
    }
    return "cancel the change of the job";
}

Status checkArguments(const ManageJobCommand& command)
{
    if (command.task == 0 || command.method >= kNames<JobMethod>.size())
        return Error{Errc::kInvalid, "the command is invalid: upgrade the client"};
    if (command.sql.size() > BlobWritten::kValueBytesMax
        || (command.action == JobAction::kDeploy && sql::wordsOfSql(command.sql).empty()))
        return Error{Errc::kInvalid, "the SQL is empty or larger than 64 KiB: correct the job"};
    if (const std::string option = sql::optionWithPassword(command.sql); !option.empty())
        return Error{Errc::kInvalid, "the table option '" + option + "' contains a password"}
            .withAdvice(
                "write ${NAME} in its place, and set that environment variable on every machine");
    if (command.action == JobAction::kRescale
        && (command.partitions == 0 || command.partitions > PartitionShare::kCountMax))
        return Error{Errc::kInvalid, "invalid number of partitions: use 1 to "
                                         + std::to_string(PartitionShare::kCountMax)};
    return {};
}

// A worker that has been restarted once does not count as failing yet.
bool hasRecentWorkerFailure(const CoordinatorView& view)
{
    return std::ranges::any_of(view.partitions(), [](const auto& partition) {
        return partition.worker.failures > 0 || !partition.worker.problem.empty();
    });
}

// A successor fails while a frozen machine still locks a sink. A plan must not give up the job's
// state for that, as it does for a job that is failing by itself.
class FailoverGrace {
public:
    void observe(const CoordinatorView& view)
    {
        constexpr Nanos kGrace = 2min;
        const PartitionTable& table = view.table();
        const auto runs = [&view](const PartitionAssignment& row) {
            return view.describe(row.partition).state == PartitionState::kRunning;
        };
        if (std::ranges::all_of(table.rows, runs)) until_ = 0s;
        if (table.failovers != failovers_.value_or(table.failovers) && !wasFailing_)
            until_ = view.now() + kGrace;
        failovers_ = table.failovers;
        wasFailing_ = hasFailingPartition(view);
    }

    bool lasts(const CoordinatorView& view) const { return view.now() < until_; }

private:
    std::optional<std::uint64_t> failovers_;
    bool wasFailing_ = false;
    Nanos until_{0};
};

class JobManager final : public CoordinatorService {
public:
    JobManager(CoordinatorPort port, std::optional<JobVersion> first)
        : port_(std::move(port)),
          versions_(port_.log.state(), std::move(first)),
          hasNoJob_(roster().awaitsJob)
    {
        const auto& blobs = port_.log.state().blobs;
        if (const auto blob = blobs.find(kJobTaskKey); blob != blobs.end()) {
            if (auto stored = decodeFields<StoredTask>(blob->second); stored.ok()) task_ = *stored;
        }
        followVersions();
    }

    void tick() override
    {
        grace_.observe(port_.view);
        followVersions();
        if (const std::optional<TaskOrder> cleanUp = cleaner_.nextOrder()) {
            if (const Result<std::string> edge = chooseEdge(false); edge.ok())
                order(*edge, *cleanUp);
        }
        if (!isRunning() || run_.isCommitting) return;
        if (run_.switchedAt) return awaitPartitions();
        const std::string& machine = task_.shown.machine;
        if (port_.view.now() - run_.heardAt > port_.view.stretch(kTaskSilenceMax))
            return end(JobReport::failure(
                0, {Errc::kUnavailable, "machine " + machine + " stopped responding: try again"}));
        if (port_.view.now() < run_.nextOrderAt) return;
        run_.nextOrderAt = port_.view.now() + port_.view.stretch(kOrderTaskEvery);
        order(machine, {task_.shown.id, run_.cancels, run_.request});
    }

    Result<bool> take(const std::string& client, const Command& command) override
    {
        const auto* const asked = std::get_if<ManageJobCommand>(&command.body);
        if (asked == nullptr && !std::holds_alternative<JobVersionsCommand>(command.body))
            return false;
        if (asked != nullptr && asked->action == JobAction::kRunStatements)
            return Error{Errc::kUnsupported, "only a partitioned cluster has a catalog"}.withAdvice(
                "deploy a job instead");
        followVersions();
        if (asked == nullptr) {
            const std::optional<PeerKey> key = provenKey(client);
            const bool isViewer = key && key->role != PeerRole::kOperator;
            reply(client, command, {}, encodeFields(versions_.list(isViewer)));
        } else if (asked->action == JobAction::kCancel) {
            FS_TRY_STATUS(cancel(client, command));
        } else {
            FS_TRY_STATUS(begin(client, command, *asked));
        }
        return true;
    }

    void complete(ClusterSnapshot& status) override
    {
        status.job = {phase(), versions_.current().shown.number, roster().partitions,
                      port_.view.table().generation, task_.shown};
        if (hasNoJob_) status.partitions.clear();
        if (stop().empty() || (!stop().ends_with(kOperatorStop) && !isRunning())) return;
        // An intended stop is not a problem.
        for (PartitionSnapshot& row : status.partitions)
            row.problem = port_.view.describe(row.id).problem;
        if (status.source.problem == kStoppedByBackup) status.source.problem.clear();
    }

private:
    struct Run {
        Bytes request = {};  // until the machine has answered
        Nanos heardAt{0};
        bool isCommitting = false;
        bool cancels = false;
        std::optional<Nanos> switchedAt = {};
        Nanos nextOrderAt{0};
    };
    struct DryRun {
        std::string client;
        Command command;
    };

    const Roster& roster() const { return port_.job(); }
    bool isRunning() const { return task_.shown.state == JobTaskState::kRunning; }

    BytesView stop() const
    {
        const auto& blobs = port_.log.state().blobs;
        const auto found = blobs.find(kStoppedJobKey);
        return found == blobs.end() ? BytesView() : BytesView(found->second);
    }

    JobPhase phase() const
    {
        if (hasNoJob_) return JobPhase::kNoJob;
        const bool isStopped =
            !stop().empty() && stop().find(kSwitchSavepointPrefix) == BytesView::npos;
        return isStopped ? JobPhase::kStopped : JobPhase::kRunning;
    }

    // A failure of the log also fails the coordinator's own entries, and is reported there.
    void store(BlobWritten blob)
    {
        port_.log.propose(std::move(blob), 0, [](const auto& /*outcome*/) {});
    }

    // After a switch, this is left to the next coordinator, which keeps the event.
    void followVersions()
    {
        if (port_.view.table().generation != roster().generation) return;
        auto blobs =
            versions_.follow(roster(), port_.log.state(), task_, port_.env.strand.wallNow());
        if (blobs.empty()) return;
        for (BlobWritten& blob : blobs)
            store(std::move(blob));
        const JobVersion& version = versions_.current().shown;
        if (versions_.all().size() > 1 || isRunning())
            port_.note(
                {EventSeverity::kInfo, EventCode::kJobChanged,
                 "version " + std::to_string(version.number) + " of the job: " + version.summary});
    }

    void reply(const std::string& client, const Command& command, std::string text, Bytes job = {})
    {
        CommandReply answer = accepted({}, command, std::move(text));
        answer.job = std::move(job);
        port_.clients.send(client, answer);
    }

    void order(const std::string& machine, TaskOrder order) const
    {
        port_.services.send({machine, kNoPartition}, kJobOrderService,
                            encodeFields(std::move(order)));
    }

    Result<std::string> chooseEdge(bool isExpensive) const
    {
        const Machine& self = port_.keeper.self();
        // An overloaded leader has less time to spare than the others.
        const bool isOverloaded = port_.keeper.slowdowns().of(self.name).factor > kOverloadedFrom;
        if (self.is(MachineRole::kEdge) && !(isOverloaded && isExpensive)) return self.name;
        for (const auto& [name, host] : port_.view.hosts())
            if (name != self.name && host.machine.is(MachineRole::kEdge)
                && host.state == NodeState::kUp)
                return name;
        if (self.is(MachineRole::kEdge)) return self.name;
        return Error{Errc::kUnavailable, "no machine with the role edge is running: start one"};
    }

    Status checkState(const ManageJobCommand& asked) const
    {
        if (isRunning())
            return Error{Errc::kBusy, "another task is running (" + task_.title + ')'}.withAdvice(
                "wait for it, or cancel it with `ctl job cancel`");
        if (hasNoJob_ && asked.action != JobAction::kDeploy) return noJobYet();
        if (!createsVersion(asked.action)) return {};
        // A failing partition cannot resume.
        if (phase() == JobPhase::kStopped && !hasFailingPartition(port_.view))
            return Error{Errc::kInvalid, "the job is paused"}.withAdvice(
                "resume it first, with `ctl job resume`");
        const JobVersion& current = versions_.current().shown;
        if (asked.fromVersion == current.number) return {};
        return Error{Errc::kStale, "the job has changed meanwhile"}.withAdvice(
            "review version " + std::to_string(current.number) + ", and try again");
    }

    Result<Bytes> requestFor(const ManageJobCommand& asked, bool isDryRun) const
    {
        FS_TRY_STATUS(checkArguments(asked));
        FS_TRY_STATUS(checkState(asked));
        TaskRequest request{asked, isDryRun, roster().version, versions_.current().shown.number};
        const bool fails = hasFailingPartition(port_.view);
        request.isFailing = fails && !grace_.lasts(port_.view);
        request.hasFailed = fails || hasRecentWorkerFailure(port_.view);
        if (asked.action == JobAction::kRollBack) {
            FS_TRY(request.target, versions_.rollbackTarget(asked.version));
        }
        Roster earlier = roster();
        for (const StoredVersion& version : versions_.all()) {
            earlier.partitions = version.shown.partitions;
            earlier.runStream = version.runStream;
            request.sinkStreams.push_back(outputStreamOf(earlier, 0));
            // The owner of a table that this version has emptied, but never filled.
            request.sinkStreams.push_back(outputStreamOf(earlier, PartitionShare::kCountMax));
        }
        return encodeFields(std::move(request));
    }

    Status begin(const std::string& client, const Command& command, const ManageJobCommand& asked)
    {
        const std::string title = taskTitle(asked);
        if (asked.task != 0 && asked.task == task_.shown.id) {
            reply(client, command, "accepted");
            return {};
        }
        if (!command.dryRun) port_.audit(title, command.actor);
        FS_TRY(Bytes request, requestFor(asked, command.dryRun));
        FS_TRY(const std::string edge, chooseEdge(!command.dryRun));
        if (command.dryRun) {
            if (dryRuns_.size() >= kDryRunsMax) dryRuns_.erase(dryRuns_.begin());
            auditDryRun(asked, command.actor);
            dryRuns_[asked.task] = {client, command};
            order(edge, {asked.task, false, std::move(request)});
            return {};
        }
        task_ = {{asked.task, asked.action, JobTaskState::kRunning, printable(command.actor), edge,
                  title, port_.env.strand.wallNow()},
                 title};
        run_ = {std::move(request), port_.view.now(), true};
        if (asked.action == JobAction::kDeploy) store({kDeployedSqlKey, asked.sql});
        // The next leader must know of every task that may be running.
        auto done = [this, client, command](const Result<ControlLog::Applied>& stored) {
            if (!stored.ok()) return finish(false, stored.error().message);
            run_.isCommitting = false;
            reply(client, command, "accepted");
        };
        port_.log.propose(BlobWritten{kJobTaskKey, encodeFields(task_)}, 0,
                          lifetime_.guard(std::move(done)));
        return {};
    }

    // A dry run connects to the servers that the SQL names. The client repeats its command.
    void auditDryRun(const ManageJobCommand& asked, const std::string& actor)
    {
        if (asked.action != JobAction::kDeploy || std::ranges::count(audited_, asked.task) > 0)
            return;
        if (audited_.size() >= kDryRunsMax) audited_.pop_front();
        audited_.push_back(asked.task);
        port_.audit("check SQL for a deployment", actor);
    }

    Status cancel(const std::string& client, const Command& command)
    {
        if (!isRunning() && roster().change.step == GenerationStep::kPreparing)
            return Error{Errc::kNotFound, "`cluster settings` is changing the job"}.withAdvice(
                "end that command to cancel its change");
        if (!isRunning() || !createsVersion(task_.shown.action))
            return Error{Errc::kNotFound, "there is nothing to cancel: the job is not changing"};
        if (!command.dryRun) {
            port_.audit(taskTitle({JobAction::kCancel}), command.actor);
            run_.cancels = true;
        }
        reply(client, command, "the change is cancelled, unless the cluster has already switched");
        return {};
    }

    void heard(const ServicePeer& from, const SharedBytes& message)
    {
        Result<JobReport> report = decodeFields<JobReport>(message);
        if (!report.ok() || from.partition != kNoPartition) return;
        cleaner_.heard(*report);
        if (const auto dry = dryRuns_.extract(report->task)) {
            const std::string& sql = std::get<ManageJobCommand>(dry.mapped().command.body).sql;
            if (report->plan.method == JobMethod::kNothing && !sql.empty()
                && sql != versions_.current().shown.sql)
                report->plan = {
                    JobMethod::kSettings, false, false, {"only comments or spaces change"}};
            reply(dry.mapped().client, dry.mapped().command, {}, encodeFields(*report));
        }
        if (!isRunning() || run_.switchedAt || report->task != task_.shown.id
            || from.machine != task_.shown.machine)
            return;
        run_.request.clear();
        run_.heardAt = port_.view.now();
        if (report->state != JobTaskState::kRunning) return end(*report);
        if (!report->text.empty())
            task_.shown.text = printable(report->text.substr(0, kTaskTextBytesMax));
    }

    // The membership list says whether the job has changed, whatever became of the process.
    void end(const JobReport& report)
    {
        if (port_.view.table().generation != roster().generation) return;  // about to be replaced
        followVersions();
        if (versions_.current().task != task_.shown.id) {
            const bool isDone = report.state == JobTaskState::kDone;
            if (isDone && task_.shown.action == JobAction::kDeploy) {
                for (BlobWritten& blob : versions_.reword(port_.log.state()))
                    store(std::move(blob));
            }
            task_.shown.needsPartial = !isDone && report.plan.isPartial;
            return finish(isDone, report.text);
        }
        run_.switchedAt = port_.view.now();
        task_.shown.text = "the partitions are starting";
    }

    void awaitPartitions()
    {
        const Nanos waited = port_.view.now() - run_.switchedAt.value_or(Nanos{0});
        const std::string version = "version " + std::to_string(versions_.current().shown.number);
        bool runs =
            waited >= kRestartShowsWithin && roster().change.step != GenerationStep::kSwitched;
        for (const PartitionAssignment& assigned : port_.view.table().rows) {
            const PartitionState state = port_.view.workerState(assigned.partition);
            if (state == PartitionState::kRunning || state == PartitionState::kDone) continue;
            runs = false;
            const bool fails = state == PartitionState::kFailing
                               && waited >= port_.view.stretch(kNewJobFailsAfter);
            if (!fails && !run_.cancels) continue;
            const std::string problem = port_.view.describe(assigned.partition).problem;
            return finish(false, version + " is deployed, but " + partitionName(assigned.partition)
                                     + " is " + nameOf(state)
                                     + (problem.empty() ? "" : ": " + problem));
        }
        if (runs) finish(true, version + " is running");
    }

    void finish(bool succeeded, const std::string& text)
    {
        JobTask& task = task_.shown;
        task.state = succeeded ? JobTaskState::kDone : JobTaskState::kFailed;
        task.text = printable(text.substr(0, kTaskTextBytesMax));
        task.endedMs = port_.env.strand.wallNow();
        store({kJobTaskKey, encodeFields(task_)});
        if (!succeeded)
            port_.note({EventSeverity::kWarning, EventCode::kJobChangeFailed,
                        task_.title + ": " + task.text});
        else if (!createsVersion(task.action))
            port_.note({EventSeverity::kInfo, EventCode::kJobChanged, task.text});
    }

    CoordinatorPort port_;
    FailoverGrace grace_;
    VersionLog versions_;
    GenerationCleaner cleaner_{port_, versions_};
    bool hasNoJob_;  // the coordinator is replaced when the first job arrives
    StoredTask task_;
    Run run_;
    std::map<std::uint64_t, DryRun> dryRuns_;  // that wait for a report
    std::deque<std::uint64_t> audited_;
    std::shared_ptr<void> listener_ = port_.services.listen(
        kJobReportService, port_.env.strand, std::bind_front(&JobManager::heard, this));
    Lifetime lifetime_;
};

class NoJobGate final : public CoordinatorService {
public:
    explicit NoJobGate(bool hasJob) : hasJob_(hasJob) {}

    Result<bool> take(const std::string& /*client*/, const Command& command) override
    {
        if (hasJob_) return false;
        const CommandBody& body = command.body;
        const bool isForMachines = std::holds_alternative<DrillCommand>(body)
                                   && std::get<DrillCommand>(body).kind == DrillKind::kKillLeader;
        if (command.partition != kNoPartition || (isRouted(body) && !isForMachines)
            || std::holds_alternative<SavepointCommand>(body)
            || std::holds_alternative<RebalanceCommand>(body)
            || std::holds_alternative<MovePartitionCommand>(body))
            return noJobYet();
        return false;
    }

private:
    bool hasJob_;
};

}  // namespace

std::unique_ptr<CoordinatorService> makeJobManager(const CoordinatorPort& port)
{
    return std::make_unique<JobManager>(port, std::nullopt);
}

std::unique_ptr<CoordinatorService> makeCatalogJobManager(const JobVersion& first,
                                                          const CoordinatorPort& port)
{
    return std::make_unique<JobManager>(port, first);
}

std::unique_ptr<CoordinatorService> makeNoJobGate(const CoordinatorPort& port)
{
    return std::make_unique<NoJobGate>(!port.keeper.roster().awaitsJob);
}

Error noJobYet()
{
    return Error{Errc::kNotFound, "the cluster has no job yet"}.withAdvice(
        "deploy one in the console, or with `foreshard deploy`; for a view or sink that was "
        "created "
        "in psql, query it there, or use `foreshard ctl --job NAME`");
}

}  // namespace foreshard
