#include "engine/simulation/partitions/partition_run.h"

#include "engine/common/env/sim/faults.h"
#include "engine/simulation/partitions/change_model.h"
#include "engine/simulation/partitions/sim_backups.h"
#include "engine/simulation/partitions/sim_client.h"

namespace foreshard::sim {
namespace {

enum class ClusterFault : std::uint8_t {
    kKillMachine,
    kKillLeader,
    kKillWorker,
    kRestartMachine,
    kLoseDisk,
    kFillDisk,
    kPauseMachine,
    kPauseWorker,
    kIsolateMachine,
    kMakeZombie,
    kCutLinks,
    kCutBroker,
    kStopBroker,
    kMovePartition,
    kReshard,
    kKillGuests
};
constexpr std::array kClusterFaultNames = {
    "kill-machine",    "kill-leader",    "kill-worker",   "restart-machine",
    "lose-disk",       "fill-disk",      "pause-machine", "pause-worker",
    "isolate-machine", "make-zombie",    "cut-links",     "cut-broker",
    "stop-broker",     "move-partition", "reshard",       "kill-guests"};

JobInput inputOf(PartitionScenario scenario)
{
    if (scenario == PartitionScenario::kProducers) return JobInput::kProducers;
    return scenario == PartitionScenario::kGenerations ? JobInput::kShuffledTopics
                                                       : JobInput::kAnyTopics;
}

Nanos usualLengthOf(PartitionScenario scenario)
{
    if (scenario == PartitionScenario::kMoves) return 12s;
    if (scenario == PartitionScenario::kChanges) return 20s;
    return scenario == PartitionScenario::kGenerations ? 8s : 5s;
}

class PartitionRun {
public:
    PartitionRun(const SimulationOptions& options, PartitionScenario scenario)
        : scenario_(scenario),
          random_(options.seed ^ 0x7061727473ULL),
          length_(options.length > 0s ? options.length : usualLengthOf(scenario)),
          changesLeader_(random_.chance(150) && scenario != PartitionScenario::kChanges),
          rates_(drawFaults(options.seed, length_)),
          world_(options.seed, {.disk = rates_.disk, .onLine = options.onLine}),
          partitions_(2 + below(random_.chance(300) ? 3 : 1)),
          machines_(3 + below(2)),
          context_{world_,
                   scenario == PartitionScenario::kChanges
                       ? drawChangingJob(random_, length_ + 3s)
                       : drawTopicJob(random_, partitions_, length_ + (changesLeader_ ? 5s : 1s),
                                      inputOf(scenario)),
                   std::vector(partitions_, drawEngine()), options.onLine},
          cluster_(context_, machines_, below(2))
    {
        context_.losesCopies = scenario == PartitionScenario::kLostCopies;
        context_.losesTails = context_.losesCopies || scenario == PartitionScenario::kLostTails;
        if (scenario == PartitionScenario::kProducers) client_ = startProducers(context_);
        if (scenario == PartitionScenario::kChanges)
            client_ = startChanges(context_, cluster_, world_.now() + length_);
        // Dividing the state replays frames with the usual limit.
        if (scenario == PartitionScenario::kGenerations || scenario == PartitionScenario::kChanges)
            return;
        const std::size_t outputBytes = 50 + below(500);
        if (!context_.job.schema.keyField.empty() || random_.chance(800)) return;
        for (ClusterShape& shape : context_.shapes)
            shape.frameOutputBytes = outputBytes;
    }

    SimulationReport run()
    {
        if (!changesLeader_)
            world_.runFor(1s);
        else if (cluster_.await("progress", [this] { return cluster_.checkRunning(); }))
            cluster_.changeLeader(random_.chance(700));
        if (scenario_ == PartitionScenario::kMoves)
            runMoves();
        else
            context_.losesTails ? loseTails() : runFaults();
        for (const auto& [input, messages] : context_.job.topics)
            if (!context_.violations.any()) world_.runUntil(messages.back().at);
        if (context_.losesCopies) world_.runFor(30s);
        if (client_) cluster_.await("progress", [this] { return client_->awaited(); });
        cluster_.await("progress", [this] { return hasStopped() ? "" : cluster_.checkCaughtUp(); });
        cluster_.await("results", [this] { return hasStopped() ? "" : cluster_.checkResults(); });
        if (hasStopped()) {
            world_.note("the job has stopped: " + context_.namedLoss.text());
            ++context_.counts["stopped_by_loss"];
            return report();
        }
        // A duplicate may still be on its way.
        if (!context_.violations.any()) world_.runFor(400ms);
        cluster_.await("results", [this] { return cluster_.checkResults(); });
        const BrokerCounts& broker = context_.broker.counts();
        if (!broker.overwritten.empty())
            context_.violations.report("repository", broker.overwritten + " was overwritten");
        context_.counts["uncertain_appends"] = broker.failedAppends;
        context_.counts["late_messages"] = broker.lateMessages;
        return report();
    }

private:
    std::uint32_t below(std::uint64_t bound)
    {
        return static_cast<std::uint32_t>(random_.below(bound));
    }

    ClusterShape drawEngine()
    {
        ClusterShape shape = drawShape(random_, length_);
        drawSink(shape, world_.seed());
        drawLog(shape, world_.seed());
        shape.nodes = 1;
        shape.places.clear();
        if (random_.chance(800)) shape.standby = StandbyFor::kNone;
        shape.shards = 1 + below(2);
        shape.routing = RoutingMode::kKeyed;
        shape.operatorSpec = {};
        shape.ratePerSecond = 0;
        shape.predictor = shape.watched = false;
        shape.sink = true;
        // An added sink needs all earlier outputs.
        if (scenario_ == PartitionScenario::kSinkChanges
            || scenario_ == PartitionScenario::kChanges)
            shape.retainBytes = 0;
        if (scenario_ == PartitionScenario::kMoves) {
            // The state counts as large, so a move's target continues its chain of checkpoints.
            shape.piecesOfBytes = 1 + below(100);
            shape.policy.kind = PolicyKind::kFixed;
            shape.policy.fixedMs = 100 + below(400);
        }
        if (random_.chance(100)) shape.stateMemory = 1000U << below(4);
        return shape;
    }

    // A seed has a few kinds of fault or many.
    void runFaults()
    {
        const Instant end = world_.now() + length_;
        if (scenario_ == PartitionScenario::kSinkChanges)
            client_ = startSinkChanges(context_, cluster_, end);
        if (scenario_ == PartitionScenario::kGenerations)
            client_ = startRepartitioning(context_, cluster_, end);
        else if (world_.seed() % 4 == 2 && scenario_ != PartitionScenario::kChanges)
            backups_.emplace(context_, cluster_).runUntil(end);
        world_.network().setFaults(rates_.network);
        BrokerFaults broker;
        if (random_.chance(500)) broker.delayMax = 1ms * (1 + below(30));
        for (auto* rate : {&broker.slowPerMille, &broker.failPerMille, &broker.shortReadPerMille})
            if (random_.chance(400)) *rate = below(random_.chance(200) ? 200 : 30);
        context_.broker.setFaults(broker);
        std::vector<std::uint32_t> kinds(1 + below(8));
        for (std::uint32_t& kind : kinds)
            kind = below(kClusterFaultNames.size());
        if (random_.chance(400))
            kinds.push_back(static_cast<std::uint32_t>(ClusterFault::kReshard));
        if (random_.chance(400))
            kinds.push_back(static_cast<std::uint32_t>(ClusterFault::kMovePartition));
        const std::uint32_t gapMs = (scenario_ == PartitionScenario::kChanges ? 3000U : 500U)
                                    << below(3);
        while (!context_.violations.any()) {
            world_.runUntil(std::min(end, world_.now() + 1ms * below(gapMs)));
            if (world_.now() >= end) break;
            const std::uint32_t kind = kinds[below(kinds.size())];
            const Nanos span = std::min<Nanos>(1ms * below(4000), end - world_.now());
            const std::uint32_t partition = below(context_.roster.partitions);
            const SimWorker* const worker = cluster_.workerOf(partition);
            std::uint32_t machine = below(machines_);
            if (worker != nullptr && random_.chance(600)) machine = worker->options().machine;
            if (static_cast<ClusterFault>(kind) == ClusterFault::kKillLeader)
                machine = cluster_.leader();
            world_.note(std::string("fault ") + kClusterFaultNames.at(kind) + ": m"
                        + std::to_string(machine) + ", " + partitionName(partition) + ", "
                        + std::to_string(span / 1ms) + " ms");
            ++context_.counts["faults"];
            inject(static_cast<ClusterFault>(kind), machine, partition, span);
        }
        world_.note("the faults end");
        world_.network().setFaults({});
        context_.broker.setFaults({});
    }

    // Moves a partition repeatedly, also back to a zombie, and restores what its new owner stored.
    void runMoves()
    {
        const Instant end = world_.now() + length_;
        const std::uint32_t partition = below(partitions_);
        while (!context_.violations.any() && world_.now() < end) {
            world_.runFor(1ms * (100 + below(500)));
            const SimWorker* const worker = cluster_.workerOf(partition);
            if (worker == nullptr) continue;
            std::uint32_t owner = worker->options().machine;
            std::string target;
            if (random_.chance(400)) {
                target = context_.roster.machines[owner].name;
                world_.note("fault: " + target + " is isolated");
                cutLinks(owner, 1000, 3s);
                if (!leavesSoon(partition, owner)) continue;
                // Input arrives after the claim, so the two workers cut different batches.
                world_.runFor(1ms * below(150));
                inject(ClusterFault::kPauseWorker, 0, partition, 1s);
                world_.runFor(2500ms);
                const SimWorker* const successor = cluster_.workerOf(partition);
                if (successor == nullptr) continue;
                owner = successor->options().machine;
            }
            cluster_.send(below(SimCluster::kControlMachines),
                          MovePartitionCommand{partition, target});
            if (!leavesSoon(partition, owner)) continue;
            ++context_.counts[target.empty() ? "moves" : "moves_to_zombies"];
            world_.runFor(1ms * below(1500));
            if (random_.chance(700)) inject(ClusterFault::kKillWorker, 0, partition, 0s);
        }
    }

    bool leavesSoon(std::uint32_t partition, std::uint32_t machine)
    {
        for (const Instant end = world_.now() + 3s; world_.now() < end; world_.runFor(50ms)) {
            const SimWorker* const worker = cluster_.workerOf(partition);
            if (worker != nullptr && worker->options().machine != machine) return true;
        }
        return false;
    }

    bool hasStopped() const
    {
        return context_.losesCopies && context_.namedLoss.lasts(world_.now());
    }

    void loseTails()
    {
        BrokerFaults broker;
        if (random_.chance(500)) broker.delayMax = 1ms * (1 + below(30));
        if (random_.chance(300)) broker.failPerMille = broker.shortReadPerMille = below(30);
        broker.lateMax = 100ms;
        context_.broker.setFaults(broker);
        for (std::uint32_t left = 1 + below(3); left > 0 && !context_.violations.any(); --left) {
            world_.runFor(1ms * below(2000));
            constexpr std::array kBefore = {ClusterFault::kMovePartition, ClusterFault::kKillWorker,
                                            ClusterFault::kReshard};
            for (const ClusterFault fault : kBefore)
                if (random_.chance(400)) inject(fault, cluster_.leader(), below(partitions_), 0s);
            world_.runFor(1ms * below(1500));
            cutPower();
        }
        context_.broker.setFaults({});
        context_.counts["messages_lost"] = context_.broker.counts().lostMessages;
        context_.counts["objects_lost"] = context_.broker.counts().lostObjects;
    }

    // Of the broker, and sometimes of all machines.
    void cutPower()
    {
        const bool ofMachines = context_.losesCopies || random_.chance(500);
        const Nanos outage = random_.chance(300) ? 0ms : 1ms * below(1000);
        world_.note(ofMachines ? "fault: all lose power" : "fault: the broker loses power");
        ++context_.counts[ofMachines ? "power_cuts" : "broker_restarts"];
        context_.broker.loseTails(random_.chance(500) ? 1000 : 400, 100ms * (1U << below(7)));
        if (random_.chance(150)) {
            const std::string kind = std::array{"p-", "s-0-", "s-1-"}.at(below(3));
            const std::string name = kind + std::to_string(below(partitions_));
            world_.note("fault: " + name + " is deleted");
            context_.broker.removeLog(name);
        }
        if (context_.losesCopies) cluster_.machines()[below(machines_)].loseDisk();
        if (context_.losesCopies && world_.seed() % 4 == 1) stopSink();
        for (std::uint32_t i = 0; i < machines_; ++i) {
            context_.broker.cutOff(i, outage);
            if (!ofMachines) continue;
            SimMachine& machine = cluster_.machines()[i];
            machine.kill(Ending::kPowerCut);
            world_.at(world_.now() + 1ms * below(1000), [&machine] { machine.start(); });
        }
    }

    // The first workers after a power cut never reach the sink.
    void stopSink()
    {
        world_.note("fault: the sink is down");
        ++context_.counts["sink_outages"];
        context_.sinkDownUntil = world_.now() + 6s;
        world_.at(world_.now() + 5s, [this] {
            for (std::uint32_t partition = 0; partition < partitions_; ++partition)
                inject(ClusterFault::kKillWorker, 0, partition, 0s);
        });
    }

    void inject(ClusterFault fault, std::uint32_t index, std::uint32_t partition, Nanos span)
    {
        SimMachine& machine = cluster_.machines()[index];
        SimWorker* const worker = cluster_.workerOf(partition);
        switch (fault) {
            case ClusterFault::kLoseDisk:
                machine.loseDisk();
                [[fallthrough]];
            case ClusterFault::kKillMachine:
            case ClusterFault::kKillLeader:
                machine.kill(random_.chance(500) ? Ending::kKilled : Ending::kPowerCut);
                return world_.at(world_.now() + span, [&machine] { machine.start(); });
            case ClusterFault::kKillWorker:
                if (worker != nullptr) worker->exit("killed");
                return;
            case ClusterFault::kKillGuests:
                for (const auto& [id, guest] : machine.workers())
                    if (guest->options().epoch == Epoch{}) guest->exit("killed");
                return;
            case ClusterFault::kRestartMachine:
                return machine.restartGracefully(span / 4);
            case ClusterFault::kFillDisk:
                return machine.fillDisks(below(4000), span);
            case ClusterFault::kPauseMachine:
                return machine.pause(span);
            case ClusterFault::kPauseWorker:
                if (worker != nullptr) world_.pause(worker->process(), span);
                return;
            case ClusterFault::kIsolateMachine:
                return cutLinks(index, 1000, span);
            case ClusterFault::kMakeZombie:
                // Its workers resume after their successors have started, and nobody tells them.
                if (random_.chance(500))
                    machine.pause(1s + span / 2);
                else
                    context_.broker.cutOff(index, 1s + span / 2);
                return cutLinks(index, 1000, 1500ms + span / 2);
            case ClusterFault::kCutLinks:
                return cutLinks(index, 500, span);
            case ClusterFault::kCutBroker:
                return context_.broker.cutOff(index, span);
            case ClusterFault::kStopBroker:
                for (std::uint32_t i = 0; i < machines_; ++i)
                    context_.broker.cutOff(i, span / 2);
                return;
            case ClusterFault::kMovePartition:
                return cluster_.send(index % SimCluster::kControlMachines,
                                     MovePartitionCommand{partition, {}});
            case ClusterFault::kReshard:
                for (int i = 0; worker != nullptr && worker->shards() > 0 && i < 3; ++i)
                    cluster_.send(index % SimCluster::kControlMachines,
                                  SimCluster::drawPlan(random_, worker->shards(), machines_),
                                  partition);
                return;
        }
    }

    void cutLinks(std::uint32_t index, std::uint32_t perMille, Nanos span)
    {
        for (std::uint32_t other = 0; other < machines_; ++other)
            for (const auto& [from, to] : {std::pair{index, other}, {other, index}})
                if (random_.chance(perMille))
                    cluster_.machines()[from].cutLinkTo(context_.roster.machines[to], span);
    }

    SimulationReport report() const
    {
        SimulationReport made;
        made.seed = world_.seed();
        made.traceHash = world_.traceHash();
        made.events = world_.events();
        made.virtualSeconds = toSeconds(world_.now() - World::kStart);
        made.records = context_.job.records;
        made.counts = context_.counts;
        made.shape = "partitions=" + std::to_string(partitions_)
                     + " machines=" + std::to_string(machines_) + ' '
                     + describe(context_.shapes.front()) + ' ' + context_.job.text;
        made.ok = !context_.violations.any();
        if (made.ok) return made;
        made.checker = context_.violations.first()->checker;
        made.violation = made.checker + ": " + context_.violations.first()->text;
        made.noProgress = made.checker == "progress";
        made.lastTrace = world_.recent();
        return made;
    }

    PartitionScenario scenario_;
    SplitMix64 random_;
    Nanos length_;
    bool changesLeader_;  // under load, before any other fault
    FaultPlan rates_;     // its events are not used
    World world_;
    std::uint32_t partitions_;
    std::uint32_t machines_;
    ClusterContext context_;
    SimCluster cluster_;
    std::optional<SimBackups> backups_;
    std::unique_ptr<SimClient> client_;
};

}  // namespace

std::optional<PartitionScenario> partitionScenarioNamed(std::string_view word)
{
    constexpr std::array<std::string_view, 8> kWords = {"partitions",  "lost-tails", "lost-copies",
                                                        "generations", "producers",  "sink-changes",
                                                        "changes",     "moves"};
    const auto* const found = std::ranges::find(kWords, word);
    if (found == kWords.end()) return std::nullopt;
    return static_cast<PartitionScenario>(found - kWords.begin());
}

SimulationReport simulatePartitions(const SimulationOptions& options, PartitionScenario scenario)
{
    return PartitionRun(options, scenario).run();
}

}  // namespace foreshard::sim
