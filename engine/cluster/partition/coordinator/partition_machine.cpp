#include "engine/cluster/partition/coordinator/partition_machine.h"

#include "engine/cluster/membership/machine_door.h"
#include "engine/cluster/partition/coordinator/coordinator.h"
#include "engine/cluster/partition/coordinator/service_router.h"

namespace foreshard {
namespace {

constexpr Nanos kLogAgainAfter = 10s;

}  // namespace

struct PartitionMachine::Parts {
    Parts(Env& outer, Options given, PartitionWorkers& workers)
        : options(std::move(given)),
          door(outer, {options.self, options.roster, options.version, options.protocol}, hooks()),
          env{outer.strand, outer.disk, door, outer.random},
          agent(env, options.self.name, workers, options.log),
          router(outer.strand, door, options.self.name, agent, workers)
    {
        control.balance = options.balance;
        control.log = options.log;
        control.onHistory = options.onHistory;
        control.machines = [this] { return keeper->machines(); };
    }

    MachineDoor::Heard hooks();
    void followLeadership();
    void refused(const std::string& text);
    void warn(const std::string& text);

    Options options;
    NodeSeats noSeats{0, {}};  // nodes run inside the workers
    MachineDoor door;
    Env env;
    Agent agent;
    ServiceRouter router;
    ControlOptions control;
    std::unique_ptr<RosterKeeper> keeper;
    std::unique_ptr<Coordinator> coordinator;
    bool leads = false;
    bool deposed = false;  // since the coordinator started
    Instant nextWarning;
    Lifetime lifetime;
};

MachineDoor::Heard PartitionMachine::Parts::hooks()
{
    MachineDoor::Heard heard;
    heard.roster = [this](const Roster& roster) {
        // Until the host restarts, a new worker would take the old table's epoch and log end into
        // the log of the new generation.
        if (roster.generation != options.roster.generation) agent.shutDown([] {});
        if (options.onRoster) options.onRoster(roster);
    };
    heard.beginNode = [](NodeLife, const NodeJob&) {};
    heard.pulse = [] { return NodePulse{}; };
    // Without the coordinator, a change would be neither drained nor audited. Requests are
    // repeated.
    heard.asked = [this](const std::string& from, const std::string& key,
                         const RosterAsked& asked) {
        if (coordinator) keeper->ask(from, key, asked);
    };
    heard.machines = [this](std::vector<MachineSnapshot> machines) {
        if (keeper) keeper->saw(std::move(machines));
        followLeadership();
    };
    heard.refused = [this](const std::string& text) { refused(text); };
    heard.alone = [this] {
        if (options.onNoLeader) options.onNoLeader();
    };
    heard.led = options.onLeaderHeard;
    return heard;
}

void PartitionMachine::Parts::followLeadership()
{
    if (std::exchange(deposed, false) || (coordinator && coordinator->hasFailed())) {
        coordinator.reset();
        door.lead(std::nullopt);
    }
    if (coordinator || !keeper || !keeper->isReady()) return;
    // etcd may elect a machine that has not yet learned of its removal.
    if (machineWithKey(keeper->roster(), options.self.key) == nullptr) return;
    // The host restarts after a switch.
    if (keeper->roster().generation != options.roster.generation) return;
    auto started = Coordinator::start(env, *keeper, control);
    if (!started.ok()) return warn("machine: " + started.error().message);
    coordinator = std::move(*started);
    coordinator->serve(router.services(), options.services);
    const Term term = control.member->term();
    door.lead(MachineDoor::Lead{term, {}, &noSeats});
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
    return parts_->agent.start(parts_->options.roster.generation);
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
        if (parts.coordinator) parts.coordinator->audit(text);
    };
    keeper.refused = [&parts](const std::string& text) { parts.refused(text); };
    parts.control.member = &log;
    parts.keeper = std::make_unique<RosterKeeper>(parts.env.strand, log, std::move(keeper));
    const auto drain = [&parts](const Machine& machine) {
        return parts.coordinator && parts.coordinator->drain(machine);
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

Agent& PartitionMachine::agent() { return parts_->agent; }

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
