#include "engine/server/partition/partitioned_host.h"

#include "engine/cluster/membership/format_policy.h"
#include "engine/cluster/membership/generation_change.h"
#include "engine/cluster/membership/roster_core.h"
#include "engine/cluster/overview/overview_service.h"
#include "engine/cluster/partition/coordinator/partition_machine.h"
#include "engine/cluster/partition/savepoint/generation_coordinator.h"
#include "engine/common/env/real/crash_handler.h"
#include "engine/job/directory/data_format.h"
#include "engine/server/conversion/cluster_conversion.h"
#include "engine/server/conversion/undivided_job.h"
#include "engine/server/deploy/job_manager.h"
#include "engine/server/forecast/machine_forecasts.h"
#include "engine/server/host/program_paths.h"
#include "engine/server/host/usage_meter.h"
#include "engine/server/machine/elastic_machine.h"
#include "engine/server/machine/invitation_service.h"
#include "engine/server/machine/leader_admin.h"
#include "engine/server/machine/log_service.h"
#include "engine/server/monitor/metrics_page.h"
#include "engine/server/partition/connectors/producer_relay.h"
#include "engine/server/partition/drill_listener.h"
#include "engine/server/partition/folder_cleaner.h"
#include "engine/server/partition/hosted_jobs.h"
#include "engine/server/partition/machine_alerts.h"
#include "engine/server/partition/machine_history.h"
#include "engine/server/partition/partition_options.h"
#include "engine/server/partition/predecessor.h"
#include "engine/server/partition/repairs.h"
#include "engine/server/partition/view_service.h"
#include "engine/server/partition/worker/worker_processes.h"

#include <sys/wait.h>
#include <thread>

namespace foreshard {
namespace {

constexpr Nanos kHostStep = 100ms;
constexpr Nanos kSampleEvery = 1s;
constexpr Nanos kLeadTransferMax = 2s;
constexpr Nanos kLastOwnerStopsWithin = 25s;
constexpr Nanos kRepairRequestMax = 5s;  // the repair strand may be waiting for the broker
constexpr Nanos kFlushTakes = 300ms;     // of the last messages and the history

constexpr char kNoLeader[] =
    "machine: no leader: workers keep running, but partitions cannot move: start a majority of the "
    "control machines";

std::string whyNoLeader(const MachineDoor& door, const Machine& self)
{
    const Roster& roster = door.roster();
    if (!awaitsConversion(roster)) return kNoLeader;
    // Only control machines hear the others.
    const std::string awaited =
        self.is(MachineRole::kControl) ? conversionWarning(roster, door.machines()) : "";
    return "machine: " + (awaited.empty() ? checkIsConverted(roster).error().message : awaited);
}

BalanceMode balanceOf(const RunWords& words)
{
    return named<BalanceMode>(words.balance).value_or(BalanceMode::kOff);
}

// What a machine offers to clients and operators, besides running partitions.
struct MachineServices {
    std::optional<FolderCleaner> cleaner;
    std::optional<MachineAlerts> alerts;
    std::optional<MachineForecasts> forecasts;
    std::shared_ptr<void> drills;
    std::unique_ptr<ProducerRelay> producers;
    std::shared_ptr<void> views;
    std::shared_ptr<void> log;
    std::optional<LeaderAdmin> admin;
};

class PartitionedHost {
public:
    explicit PartitionedHost(MachineOptions options) : options_(std::move(options)) {}

    Status serve()
    {
        FS_TRY_STATUS(open());
        std::uint32_t format = now_.roster.dataFormat;
        const ConversionStage stage = conversionStageOf(now_.roster);
        std::uint64_t generation = now_.roster.generation;
        const MachineRoles roles = now_.self.roles;
        UsageMeter usage(options_.folder.path, UsageMeter::Scope::kWithChildren);
        for (Bytes settings = now_.roster.settings; !options_.stopAsked();) {
            FS_TRY_STATUS(follower_.follow(options_.folder, *wires_, now_));
            if (isRemoved(options_.folder, now_)) {
                options_.log(LogLevel::kInfo,
                             {LogTopic::kMachine, "machine: removed from the cluster"});
                std::this_thread::sleep_for(kFlushTakes);
                return {};
            }
            if (stage != conversionStageOf(now_.roster)) restart("the conversion has advanced");
            if (std::exchange(generation, now_.roster.generation) != now_.roster.generation) {
                if (roles != now_.self.roles) restart("the machine has other duties");
                FS_TRY_STATUS(switchGeneration());
                settings = now_.roster.settings;
            }
            jobs_->follow(now_.roster);
            // Workers read the stored settings, so they restart only after follow().
            if (settings != now_.roster.settings || format != now_.roster.dataFormat) {
                const std::string changed =
                    settings != now_.roster.settings ? "settings" : "data format";
                settings = now_.roster.settings;
                format = now_.roster.dataFormat;
                services_.forecasts->configure(settings);
                services_.alerts->configure(now_.roster);
                options_.log(LogLevel::kInfo,
                             {LogTopic::kMachine,
                              "machine: the " + changed + " changed: restarting workers"});
                strand_.post([this] { machine_->agent().restartWorkers(); });
            }
            strand_.post([this, now = usage.read()] { machine_->door().reportUsage(now); });
            std::this_thread::sleep_for(kHostStep);
        }
        return stop();
    }

private:
    [[noreturn]] void restart(const std::string& reason)
    {
        options_.log(LogLevel::kInfo, {LogTopic::kMachine, "machine: " + reason + ": restarting"});
        std::this_thread::sleep_for(kFlushTakes);
        CrashHandler::startAnew();
    }

    Result<RunWords> readWords() const
    {
        return now_.self.is(MachineRole::kControl) ? decodeSettings(now_.roster.settings)
                                                   : RunWords{};
    }

    // Replaces only what belongs to the deployed job.
    Status switchGeneration()
    {
        FS_TRY(const RunWords words, readWords());
        if (services_.producers && !services_.producers->serves(words))
            restart("the producers' endpoint changed");
        const auto endWorkers = [this](const auto& done) {
            machine_->endGeneration([done] { done(true); });
        };
        if (!await(kLastOwnerStopsWithin, endWorkers)) restart("a replaced worker does not exit");
        services_.cleaner.reset();
        repairs_->strand.stop();
        FS_TRY_STATUS(prepareGenerationFolder(disk_, options_, now_.roster));
        services_.forecasts->configure(now_.roster.settings);
        services_.alerts->configure(now_.roster);
        if (options_.pgServer != nullptr) options_.pgServer->replaceJob(now_.roster.partitions);
        FS_TRY_STATUS(EngineHost::runOn(*env_, [&]() -> Status {
            repairs_.reset();
            FS_TRY_STATUS(machine_->beginGeneration(now_.roster, balanceOf(words)));
            connectWorkers();
            return {};
        }));
        options_.log(LogLevel::kInfo,
                     {LogTopic::kMachine, "machine: the job has switched to generation "
                                              + generationName(now_.roster.generation)});
        return openJobServices(words);
    }

    void connectWorkers()
    {
        repairs_ = std::make_unique<Repairs>(*env_, machine_->agent(), options_, now_.roster);
        repairs_->driver.start();
        workers_.reportTo(machine_->agent(), std::bind_front(&PartitionMachine::route, &*machine_),
                          repairs_->driver);
    }

    Status openJobServices(const RunWords& words)
    {
        if (isUndivided(now_.roster)) return {};
        if (services_.producers) {
            services_.producers->setPartitions(now_.roster.partitions);
        } else {
            FS_TRY(services_.producers,
                   ProducerRelay::open(options_, now_, words, *wires_, machine_->services()));
        }
        if (now_.self.is(MachineRole::kNode))
            services_.cleaner.emplace(options_, now_, *env_, workers_);
        return {};
    }

    Status open()
    {
        const MachineFolder& folder = options_.folder;
        const DataDirectory data = folder.path;
        FS_TRY(now_, folder.read());
        FS_TRY_STATUS(checkListen(options_, now_.self));
        FS_TRY(const RunWords words, readWords());
        disk_.keepPrivate(folder.path);
        FS_TRY(lock_, disk_.lock(data.lock()).during("use data directory " + folder.path));
        FS_TRY_STATUS(stampDataFormat(disk_, data, now_.roster.dataFormat));
        LeaderAdmin::stayDownAfterDrill(folder);
        // After a restart in place, the previous workers are exiting.
        waitUntil(1s, [] { return ::waitpid(-1, nullptr, WNOHANG) < 0; });
        FS_TRY_STATUS(prepareConversion());
        FS_TRY_STATUS(prepareGenerationFolder(disk_, options_, now_.roster));
        CrashHandler::install({});
        const auto refused = [this](const KeyRefusal& refusal) {
            follower_.reportRefusal(strand_, refusal,
                                    [this](const std::string& said) { machine_->refused(said); });
        };
        wires_.emplace(WireSecurity{folder.keys().path, false, refused});
        env_.emplace(Env{strand_, disk_, *wires_, random_});
        if (now_.self.is(MachineRole::kControl))
            FS_TRY_STATUS(history_.open(options_, *wires_, words.historyBytes));
        services_.alerts.emplace(options_, now_.self, strand_).configure(now_.roster);
        services_.forecasts.emplace(options_, now_.self, strand_).configure(now_.roster.settings);
        services_.forecasts->shareLoadHistory(
            std::bind_front(&AlertMonitor::setLoadHistory, &services_.alerts->monitor()));
        FS_TRY_STATUS(EngineHost::runOn(*env_, [&] { return startMachine(words); }));
        FS_TRY_STATUS(listenAsMachine(*wires_, options_, now_.self));
        FS_TRY_STATUS(openJobServices(words));
        options_.log(LogLevel::kInfo,
                     {LogTopic::kMachine,
                      "machine: " + now_.self.name + " has roles " + rolesText(now_.self.roles)});
        return {};
    }

    Status prepareConversion()
    {
        const ConversionStage stage = conversionStageOf(now_.roster);
        if (stage == ConversionStage::kAwaitingMachines) return {};
        const DataDirectory partition = partitionFolder(options_.folder.path, 0);
        // A machine that was down during the conversion also has files to move.
        if (now_.roster.generation == 0)
            FS_TRY_STATUS(moveUndividedJob(options_.folder, partition));
        if (stage == ConversionStage::kCopying)
            conversion_.emplace(options_, partition, strand_, member_, leads_);
        return markPartitioned(disk_, options_.folder.path);
    }

    Status startMachine(const RunWords& words)
    {
        PartitionMachine::Options machine{now_.self, now_.roster, programVersion(),
                                          options_.protocol};
        machine.balance = balanceOf(words);
        machine.log = options_.log;
        machine.awaitedMachines = options_.awaitedMachines;
        machine.services = {makeInvitationService, makeLogRelay};
        machine.onRoster = [this](const Roster& roster) { follower_.offer(roster); };
        machine.onNoLeader = [this, self = now_.self] {
            options_.log(LogLevel::kWarning, whyNoLeader(machine_->door(), self));
            // The machine may have been removed, and then joins again.
            if (options_.elastic && !stopping_ && workers_.isIdle() && jobs_->isIdle())
                CrashHandler::startAnew();
        };
        if (options_.metrics != nullptr)
            machine.onLeaderHeard = [this] { options_.metrics->leaderHeard(); };
        services_.alerts->addTo(machine);
        if (conversion_)
            machine.convert = std::bind_front(&ClusterConversion::advance, &*conversion_);
        machine.services.insert(machine.services.end(),
                                {makeNoJobGate, makeOverviewService, makeEventService});
        services_.forecasts->addTo(machine);
        machine.services.emplace_back([](const CoordinatorPort& port) {
            return std::make_unique<GenerationCoordinator>(port);
        });
        jobs_.emplace(options_, now_, *env_, follower_, *services_.forecasts).addTo(machine);
        machine.services.emplace_back(makeJobManager);
        history_.addTo(machine);
        machine_.emplace(*env_, std::move(machine), workers_);
        history_.connect(machine_->services());
        services_.alerts->connect(*machine_);
        jobs_->jobSet().showDiagnoses(
            std::bind_front(&AlertMonitor::diagnosisOf, &services_.alerts->monitor()));
        services_.forecasts->listen(machine_->services());
        connectWorkers();
        services_.drills = obeyDrills(*machine_, workers_, options_.folder, stopping_);
        FS_TRY_STATUS(machine_->start());
        jobs_->start(*machine_);
        services_.views =
            serveViews(options_, now_.roster, machine_->services(), strand_, &jobs_->catalog());
        services_.log =
            serveMachineLog(options_.folder.path, machine_->door(), machine_->services(), strand_);
        sample(strand_.wallNow(), now_.self.is(MachineRole::kNode));
        return now_.self.is(MachineRole::kControl) ? openMember() : Status{};
    }

    Status openMember()
    {
        const auto onLead = [this](bool leads) {
            leads_ = leads;
            machine_->lead(leads);
        };
        FS_TRY_STATUS(member_.open(machine_->env(), options_, now_, onLead,
                                   [this](const Error& error) { follower_.fail(error); }));
        keeper_ = &machine_->attach(*member_.log, member_.raft ? &member_.raft->raft() : nullptr,
                                    [this] { member_.etcd->giveWay(); });
        machine_->setAdmin(
            services_.admin.emplace(options_.folder, now_.self, *keeper_, stopping_));
        return {};
    }

    void sample(WallMillis startedMs, bool runsWorkers)
    {
        strand_.postAfter(kSampleEvery, [=, this] { sample(startedMs, runsWorkers); });
        if (options_.metrics != nullptr && runsWorkers)
            options_.metrics->setNotReady(machine_->agent().whyNotReady());
        std::optional<ClusterSnapshot> snapshot = machine_->snapshot();
        std::vector<ClusterSnapshot> jobs = jobs_->jobSet().statuses();
        if (MetricsServer* const metrics = options_.metrics; metrics != nullptr) {
            const ProcessFacts process{programVersion(),
                                       snapshot ? snapshot->state : EngineState::kStarting,
                                       startedMs, strand_.wallNow(), readProcessStats()};
            metrics->publish(snapshot ? metricsPage(process, *snapshot, jobs)
                                      : followerMetricsPage(process, metrics->knowsLeader()));
        }
        if (keeper_ != nullptr) history_.tick(machine_->door().roster(), *keeper_, leads_);
        if (!stopping_) services_.alerts->tick(std::move(snapshot), std::move(jobs), leads_);
    }

    // Starts `work` on the strand and returns what it reports; nothing after `timeout`.
    std::optional<bool> await(Nanos timeout,
                              const std::function<void(std::function<void(bool)>)>& work)
    {
        const auto outcome = std::make_shared<std::atomic<int>>(-1);
        strand_.post([=] { work([outcome](bool value) { *outcome = value ? 1 : 0; }); });
        if (!waitUntil(timeout, [&] { return *outcome >= 0; })) return std::nullopt;
        return *outcome == 1;
    }

    Status stop()
    {
        stopping_ = true;
        Agent& agent = machine_->agent();
        const std::optional<bool> led =
            await(options_.drainTimeout, [this, &agent](const auto& done) {
                if (awaitsConversion(machine_->door().roster())) return done(false);
                jobs_->drainWith(agent, done);
            });
        if (!led)
            options_.log(LogLevel::kWarning,
                         "machine: --drain-timeout is over: the remaining partitions fail over");
        await(kLastOwnerStopsWithin,
              [this](const auto& done) { jobs_->shutDown([done] { done(true); }); });
        await(kLastOwnerStopsWithin + Agent::kStopGrace, [&agent](const auto& done) {
            agent.shutDown([done] { done(true); }, Agent::kStopGrace);
        });
        await(kRepairRequestMax,
              [this](const auto& done) { repairs_->driver.flush([done] { done(true); }); });
        const std::optional<bool> handed = await(kLeadTransferMax, [this](const auto& done) {
            const bool asked = keeper_ != nullptr && keeper_->handOver();
            if (member_.etcd) member_.etcd->resign();
            done(asked);
        });
        if (handed == true) waitUntil(kLeadTransferMax, [this] { return !leads_; });
        std::this_thread::sleep_for(kFlushTakes);
        if (led != false && options_.elastic) leaveElastic(options_.folder, now_, options_.log);
        return {};
    }

    MachineOptions options_;
    Membership now_;
    std::shared_ptr<void> lock_;
    PosixDisk disk_;
    SystemRandom random_;
    std::optional<ZmqNetwork> wires_;
    RosterFollower follower_;
    StrandThread strand_{"fs-machine"};
    std::optional<Env> env_;
    MachineHistory history_;
    WorkerProcesses workers_{options_, strand_};
    std::optional<HostedJobs> jobs_;
    std::optional<PartitionMachine> machine_;
    std::unique_ptr<Repairs> repairs_;
    MachineServices services_;
    std::optional<ClusterConversion> conversion_;
    MemberLog member_;
    RosterKeeper* keeper_ = nullptr;
    std::atomic<bool> leads_{false};
    std::atomic<bool> stopping_{false};
};

}  // namespace

Status servePartitions(MachineOptions options)
{
    // Its threads run until the process ends.
    return std::make_unique<PartitionedHost>(std::move(options)).release()->serve();
}

}  // namespace foreshard
