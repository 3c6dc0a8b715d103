#include "engine/cluster/partition/coordinator/partition_machine.h"

#include "engine/cluster/membership/format_policy.h"
#include "engine/cluster/partition/coordinator/coordinator.h"
#include "engine/cluster/partition/coordinator/service_router.h"

namespace foreshard {
namespace {

constexpr Nanos kLogAgainAfter = 10s;
// The old generation has stopped, so its workers have nothing to save.
constexpr Nanos kReplacedWorkerGrace = 200ms;
constexpr Nanos kStepWaitMax = 10s;

}  // namespace

struct PartitionMachine::Parts {
    Parts(Env& outer, Options given, PartitionWorkers& workers)
        : options(std::move(given)),
          door(outer, {options.self, options.roster, options.version, options.protocol}, hooks()),
          env{outer.strand, outer.disk, door, outer.random},
          processes(workers),
          agent(std::in_place, env, options.self.name, workers, options.log),
          router(outer.strand, door, door, options.self.name, *agent, workers)
    {
        control.balance = options.balance;
        control.log = options.log;
        control.onHistory = options.onHistory;
        control.machines = [this] { return keeper->machines(); };
    }

    MachineDoor::Heard hooks();
    void stopOldWorkers();
    void followLeadership();
    void refused(const std::string& text);
    void warn(const std::string& text);

    Options options;
    MachineDoor door;
    Env env;
    PartitionWorkers& processes;
    std::optional<Agent> agent;  // never empty
    Strand::Task generationEnded;
    ServiceRouter router;
    ControlOptions control;
    JobLoads loads;
    std::uint64_t lastSeq = 0;
    std::unique_ptr<RosterKeeper> keeper;
    std::unique_ptr<Coordinator> coordinator;
    std::optional<AuditLog> audit;  // while this machine leads without a coordinator
    bool leads = false;
    bool awaitsBarrier = false;
    bool deposed = false;  // since the coordinator started
    Term announcedTerm = 0;
    Instant nextWarning;
    Lifetime lifetime;
};

MachineDoor::Heard PartitionMachine::Parts::hooks()
{
    MachineDoor::Heard heard;
    heard.roster = [this](const Roster& roster) {
        if (roster.generation != options.roster.generation) stopOldWorkers();
        if (options.onRoster) options.onRoster(roster);
    };
    // Requests are repeated until the coordinator can drain a machine. But a machine may have to
    // leave before the coordinator can start.
    heard.asked = [this](const std::string& from, const std::string& key,
                         const RosterAsked& asked) {
        if (asked.job == 0 && (coordinator || audit)) keeper->ask(from, key, asked);
        if (asked.job != 0 && options.askJob) options.askJob(from, key, asked);
    };
    heard.machines = [this](std::vector<MachineSnapshot> machines) {
        Slowdowns slowdowns = door.slowdowns();
        agent->setSlowdown(slowdowns.of(options.self.name));
        if (keeper) {
            keeper->setSlowdowns(std::move(slowdowns));
            keeper->saw(std::move(machines));
        }
        followLeadership();
    };
    heard.refused = [this](const std::string& text) { refused(text); };
    heard.alone = [this] {
        if (options.onNoLeader) options.onNoLeader();
    };
    heard.led = options.onLeaderHeard;
    heard.overheard = options.onClientMessage;
    return heard;
}

// A worker that started now would take the old table's epoch and log end into the log of the new
// generation.
void PartitionMachine::Parts::stopOldWorkers()
{
    agent->shutDown(
        [this] {
            if (generationEnded) std::exchange(generationEnded, {})();
        },
        kReplacedWorkerGrace);
}

void PartitionMachine::Parts::followLeadership()
{
    if (std::exchange(deposed, false) || (coordinator && coordinator->hasFailed())) {
        coordinator.reset();
        audit.reset();
        door.lead(0);
    }
    if (coordinator || awaitsBarrier || !keeper || !keeper->isReady()) return;
    // etcd may elect a machine that has not yet learned of its removal.
    if (machineWithKey(keeper->roster(), options.self.key) == nullptr) return;
    // The host has yet to call beginGeneration().
    if (keeper->roster().generation != options.roster.generation) return;
    // After the conversion of an undivided cluster, the host has yet to restart.
    if (awaitsConversion(keeper->roster()) || isUndivided(options.roster)) {
        if (!audit) audit.emplace(*control.member);
        if (options.convert) options.convert(*keeper);
        return;
    }
    audit.reset();
    const auto advance = [this](const GenerationAsked& step, const std::function<void()>& done) {
        keeper->request(step, kStepWaitMax, [done](const Status& /*outcome*/) { done(); });
    };
    auto started = Coordinator::start(env, *keeper, control, options.awaitedMachines,
                                      {&loads, &lastSeq, nullptr, options.divert, advance});
    if (!started.ok()) return warn("machine: " + started.error().message);
    coordinator = std::move(*started);
    coordinator->serve(router.services(), options.services);
    const Term term = control.member->term();
    door.lead(term);
    if (std::exchange(announcedTerm, term) == term) return;
    coordinator->note(
        {EventSeverity::kInfo, EventCode::kLeaderChanged,
         "machine " + options.self.name + " is the leader in term " + std::to_string(term)});
}

void PartitionMachine::Parts::refused(const std::string& text)
{
    if (coordinator) return coordinator->refused(text);
    warn("refused: " + text);
}

void PartitionMachine::Parts::warn(const std::string& text)
{
    if (env.strand.now() < nextWarning) return;
    nextWarning = env.strand.now() + kLogAgainAfter;
    options.log(LogLevel::kWarning, text);
}

PartitionMachine::PartitionMachine(Env& env, Options options, PartitionWorkers& workers)
{
    if (!options.log) options.log = [](LogLevel, std::string_view) {};
    parts_ = std::make_unique<Parts>(env, std::move(options), workers);
}

PartitionMachine::~PartitionMachine() = default;

Status PartitionMachine::start()
{
    FS_TRY_STATUS(parts_->door.start());
    FS_TRY_STATUS(parts_->router.start());
    return parts_->agent->start(parts_->options.roster.generation);
}

void PartitionMachine::endGeneration(Strand::Task done)
{
    parts_->generationEnded = std::move(done);
    parts_->stopOldWorkers();
}

Status PartitionMachine::beginGeneration(Roster roster, BalanceMode balance)
{
    Parts& parts = *parts_;
    parts.options.roster = std::move(roster);
    parts.control.balance = balance;
    parts.agent.emplace(parts.env, parts.options.self.name, parts.processes, parts.options.log);
    FS_TRY_STATUS(parts.agent->start(parts.options.roster.generation));
    if (parts.door.roster().generation != parts.options.roster.generation) parts.stopOldWorkers();
    if (!parts.coordinator) return {};
    // The next coordinator reads the log only once that has everything that this one has proposed.
    parts.coordinator.reset();
    parts.awaitsBarrier = true;
    const auto resume = parts.lifetime.guard([&parts] {
        parts.awaitsBarrier = false;
        parts.followLeadership();
    });
    parts.control.member->propose(
        BlobWritten{kBarrierKey, {}}, 0,
        [&strand = parts.env.strand, resume](const auto& /*outcome*/) { strand.post(resume); });
    return {};
}

Env& PartitionMachine::env() { return parts_->env; }

RosterKeeper& PartitionMachine::attach(ReplicatedLog& log, RaftMember* raft,
                                       std::function<void()> resign)
{
    Parts& parts = *parts_;
    RosterKeeper::Options keeper{parts.options.self, parts.options.roster, raft, std::move(resign)};
    keeper.committed = [&parts](const Roster& roster) { parts.door.adopt(roster); };
    keeper.answer = [&parts](const std::string& to, RosterAnswered answered) {
        parts.door.answer(to, std::move(answered));
    };
    keeper.audit = [&parts](const std::string& text) {
        if (parts.coordinator) return parts.coordinator->audit(text);
        // The keeper may change the data format before this machine's first look at the log.
        if (!parts.audit) parts.audit.emplace(*parts.control.member);
        parts.audit->record(text, {}, parts.env.strand.wallNow());
        parts.options.log(LogLevel::kInfo, {LogTopic::kCommand, "command: " + text});
    };
    keeper.refused = [&parts](const std::string& text) { parts.refused(text); };
    parts.control.member = &log;
    parts.keeper = std::make_unique<RosterKeeper>(parts.env.strand, log, std::move(keeper));
    const auto drain = [&parts](const Machine& machine) {
        const bool areOthersDrained =
            !parts.options.drainOtherJobs || parts.options.drainOtherJobs(machine);
        return !parts.coordinator || (parts.coordinator->drain(machine) && areOthersDrained);
    };
    const auto isProvisioned = [&parts](const Machine& machine) {
        return parts.options.isProvisioned && parts.options.isProvisioned(machine);
    };
    parts.keeper->setNodeRules({drain, isProvisioned});
    parts.keeper->lead(parts.leads);
    return *parts.keeper;
}

void PartitionMachine::setAdmin(MachineAdmin& admin) { parts_->control.machineAdmin = &admin; }

void PartitionMachine::lead(bool leads)
{
    Parts& parts = *parts_;
    parts.leads = leads;
    parts.deposed = true;
    if (parts.keeper) parts.keeper->lead(leads);
    // The log may be calling from within one of the coordinator's proposals.
    parts.env.strand.post(parts.lifetime.guard([&parts] { parts.followLeadership(); }));
}

void PartitionMachine::refused(const std::string& text) { parts_->refused(text); }

Agent& PartitionMachine::agent() { return *parts_->agent; }

MachineDoor& PartitionMachine::door() { return parts_->door; }

CoordinatorScope PartitionMachine::scope() { return {&parts_->loads, &parts_->lastSeq}; }

ServiceNetwork& PartitionMachine::services() { return parts_->router.services(); }

void PartitionMachine::route(std::uint32_t partition, Routed routed)
{
    parts_->router.route(partition, std::move(routed));
}

std::optional<ClusterSnapshot> PartitionMachine::snapshot()
{
    return parts_->coordinator ? parts_->coordinator->snapshot() : std::nullopt;
}

}  // namespace foreshard
