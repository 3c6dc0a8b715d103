#include "engine/simulation/partitions/sim_machine.h"

#include "engine/cluster/membership/machine_door.h"
#include "engine/cluster/partition/coordinator/partition_machine.h"
#include "engine/cluster/partition/producers/producer_route.h"
#include "engine/cluster/partition/repair/repair_driver.h"
#include "engine/cluster/partition/savepoint/generation_coordinator.h"
#include "engine/common/wire/codec.h"
#include "engine/storage/control_log/control_member.h"

namespace foreshard::sim {

// One run of `foreshard serve`.
class SimMachine::Process final : public Network, public PartitionWorkers {
public:
    explicit Process(SimMachine& host)
        : host_(host),
          cluster_(host.cluster_),
          world_(cluster_.world),
          self_(cluster_.roster.machines[host.index_]),
          address_(dialedName(self_)),
          startedWith_(host.roster_),
          id_(world_.startProcess(self_.name, {&host.logDisk_, &world_.sites().addNetwork()})),
          local_(world_.env(world_.strand(id_, "machine"))),
          env_{local_.strand, local_.disk, *this, local_.random},
          machine_(env_, options(), *this)
    {
        openRepairs();
        env_.strand.post([this] {
            if (const Status status = boot(); !status.ok()) fail(status.error());
        });
    }

    Status open(const std::string& name, Strand& strand, Handler handler) override
    {
        if (name == kRelayDoor)
            return world_.network().open(id_, producerAddressOf(host_.index_), strand,
                                         std::move(handler));
        if (name != kMachinesDoor) return local_.network.open(name, strand, std::move(handler));
        return world_.network().open(id_, address_, strand, std::move(handler));
    }
    void close(const std::string& name) override { local_.network.close(name); }
    void send(const std::string& from, const std::string& to, SharedBytes message) override
    {
        if (from == kRelayDoor)
            return world_.network().send(id_, producerAddressOf(host_.index_), to,
                                         std::move(message));
        if (from != kMachinesDoor) return local_.network.send(from, to, std::move(message));
        if (host_.cutUntil_[to] <= world_.now())
            world_.network().send(id_, address_, to, std::move(message));
    }

    void start(std::uint32_t partition, Epoch epoch) override
    {
        std::unique_ptr<SimWorker>& worker = host_.workers_[partition];
        FS_CHECK(!worker);
        worker = std::make_unique<SimWorker>(
            cluster_,
            SimWorker::Options{
                partition, epoch, host_.index_, *host_.dataDisk_, env_.strand, machine_.agent(),
                [this, partition] {
                    host_.workers_.erase(partition);
                    repairs_->workerEnded(partition);
                },
                std::bind_front(&PartitionMachine::route, &machine_, partition), host_.roster_});
    }
    void assign(const PartitionAssignment& row) override
    {
        if (host_.workers_.contains(row.partition)) host_.workers_[row.partition]->assign(row);
    }
    void deliver(Routed routed) override
    {
        const std::uint32_t partition = routed.to.partition;
        if (host_.workers_.contains(partition))
            host_.workers_[partition]->deliver(std::move(routed));
    }
    void stop(std::uint32_t partition) override { host_.workers_.at(partition)->stop(); }
    void kill(std::uint32_t partition) override { host_.workers_.at(partition)->exit("killed"); }
    void sendTimes(std::uint32_t partition, const std::vector<TableTime>& times) override
    {
        if (host_.workers_.contains(partition)) host_.workers_[partition]->setTimes(times);
    }
    void relay(std::uint32_t partition, const std::string& client, SharedBytes command) override
    {
        if (host_.workers_.contains(partition)) host_.workers_[partition]->relay(client, command);
    }

private:
    friend class SimMachine;
    static constexpr char kOperator[] = "peer:operator";

    PartitionMachine::Options options()
    {
        PartitionMachine::Options made{self_, startedWith_};
        made.onRoster = [this](const Roster& roster) {
            if (roster.version > cluster_.roster.version) cluster_.roster = roster;
            env_.strand.postAfter(1ms * (env_.random.next() % 100),
                                  [this, roster] { store(roster); });
        };
        made.log = [this](LogLevel, std::string_view text) {
            world_.note(self_.name + ": " + std::string(text));
        };
        made.services.emplace_back([](const CoordinatorPort& port) {
            return std::make_unique<GenerationCoordinator>(port);
        });
        return made;
    }

    void store(const Roster& roster)
    {
        if (roster.version <= host_.roster_.version) return;
        const Roster before = std::exchange(host_.roster_, roster);
        if (before.generation != roster.generation)
            switchGeneration();
        else if (before.settings != roster.settings)
            machine_.agent().restartWorkers();
    }

    void switchGeneration()
    {
        if (stopping_) return exit(50ms);
        if (std::exchange(switching_, true)) return;
        machine_.endGeneration([this] {
            world_.at(world_.now(), lifetime_.guard([this] {
                world_.crash(repairId_, Ending::kKilled);
                env_.strand.postAfter(1ms * (env_.random.next() % 50),
                                      [this] { beginGeneration(); });
            }));
        });
    }

    void beginGeneration()
    {
        switching_ = false;
        startedWith_ = host_.roster_;
        repairs_.reset();
        FS_CHECK(machine_.beginGeneration(startedWith_, BalanceMode::kOff).ok());
        openRepairs();
        repairs_->start();
        if (forwarder_) forwarder_->setPartitions(startedWith_.partitions);
    }

    void openRepairs()
    {
        repairId_ = world_.startProcess(self_.name + " repair", {host_.dataDisk_});
        repairs_.emplace(env_.strand, world_.env(world_.strand(repairId_, "repair")),
                         machine_.agent().losses(), repairOptions());
    }

    RepairDriver::Options repairOptions()
    {
        RepairDriver::Options made;
        made.partitions = startedWith_.partitions;
        made.endsFile = "log.ends";
        if (startedWith_.generation != 0) made.endsFile += std::to_string(startedWith_.generation);
        made.folderOf = std::bind_front(partitionFolder, startedWith_, host_.index_);
        made.openLogs = [logs = cluster_.logsOf(storageOf(startedWith_), repairId_, host_.index_)] {
            return logs;
        };
        made.openRepository = [this](std::uint32_t id) {
            return cluster_.broker.repository(partitionKey(startedWith_, id), repairId_,
                                              host_.index_);
        };
        made.log = options().log;
        return made;
    }

    Status boot()
    {
        repairs_->start();
        FS_TRY_STATUS(machine_.start());
        FS_TRY_STATUS(open(kOperator, env_.strand, [this](const auto&, const SharedBytes& bytes) {
            const Result<Message> message = decode(bytes);
            const auto* reply = message.ok() ? std::get_if<CommandReply>(&*message) : nullptr;
            if (reply != nullptr && cluster_.onReply) cluster_.onReply(*reply);
            if (reply != nullptr)
                ++cluster_.counts[reply->ok ? "commands_accepted" : "commands_refused"];
        }));
        if (!self_.is(MachineRole::kControl)) return {};
        if (cluster_.job.input == JobInput::kProducers)
            FS_TRY_STATUS(forwarder_.emplace(*this, machine_.services(), startedWith_.partitions)
                              .start(env_.strand));
        ControlMember::Options log{self_.name, {}};
        log.raft.core.id = self_.member;
        log.raft.core.electionTimeout = 600ms;
        log.raft.core.heartbeat = 150ms;
        log.raft.core.seed = env_.random.next();
        for (const Machine& one : cluster_.roster.machines)
            if (one.is(MachineRole::kControl)) log.raft.first.members.voters.push_back(one.member);
        log.raft.onFailure = [this](const Error& error) { fail(error); };
        log.onLead = [this](bool leads) {
            leads_ = leads;
            if (leads) ++cluster_.counts["elections"];
            machine_.lead(leads);
        };
        FS_TRY(member_, ControlMember::open(machine_.env(), std::move(log)));
        machine_.attach(*member_, &member_->raft());
        return {};
    }

    void fail(const Error& error)
    {
        if (error.code != Errc::kNoSpace && error.code != Errc::kIo)
            cluster_.violations.report("machine", self_.name + " has failed: " + error.message);
        exit(500ms);
    }

    void exit(Nanos downFor)
    {
        world_.at(world_.now(), lifetime_.guard([&host = host_] { host.kill(Ending::kKilled); }));
        world_.at(world_.now() + downFor, [&host = host_] { host.start(); });
    }

    SimMachine& host_;
    ClusterContext& cluster_;
    World& world_;
    Machine self_;
    std::string address_;
    Roster startedWith_;
    ProcessId id_;
    Env local_;
    Env env_;
    PartitionMachine machine_;
    ProcessId repairId_{};  // a simulated process has one disk
    std::optional<RepairDriver> repairs_;
    std::unique_ptr<ControlMember> member_;
    std::optional<ProducerForwarder> forwarder_;
    bool leads_ = false;
    bool stopping_ = false;
    bool switching_ = false;
    Lifetime lifetime_;
};

std::string producerAddressOf(std::uint32_t machine)
{
    return "producers/m" + std::to_string(machine);
}

SimMachine::SimMachine(ClusterContext& cluster, std::uint32_t index)
    : cluster_(cluster),
      index_(index),
      roster_(cluster.roster),
      logDisk_(cluster.world.sites().addDisk()),
      dataDisk_(&cluster.world.sites().addDisk())
{
}

SimMachine::~SimMachine() { kill(Ending::kKilled); }

void SimMachine::start()
{
    if (!process_) process_ = std::make_unique<Process>(*this);
}

void SimMachine::kill(Ending ending)
{
    if (!process_) return;
    cluster_.world.crash(process_->id_, ending);
    cluster_.world.crash(process_->repairId_, Ending::kKilled);
    workers_.clear();
    dataDisk_->processGone(process_->id_, ending);
    process_.reset();
}

void SimMachine::restartGracefully(Nanos downFor)
{
    if (!process_ || process_->switching_ || std::exchange(process_->stopping_, true)) return;
    process_->env_.strand.post([this, downFor] {
        process_->machine_.agent().drain([this, downFor](bool) {
            process_->env_.strand.post([this, downFor] {
                process_->machine_.agent().shutDown([this, downFor] { process_->exit(downFor); });
            });
        });
    });
}

void SimMachine::pause(Nanos span)
{
    if (process_) cluster_.world.pause(process_->id_, span);
    for (const auto& [partition, worker] : workers_)
        cluster_.world.pause(worker->process(), span);
}

void SimMachine::loseDisk()
{
    kill(Ending::kPowerCut);
    dataDisk_ = &cluster_.world.sites().addDisk();
}

void SimMachine::fillDisks(std::uint64_t room, Nanos span)
{
    for (SimDisk* disk : {&logDisk_, dataDisk_}) {
        disk->setCapacity(disk->usedBytes() + room);
        cluster_.world.at(cluster_.world.now() + span, [disk] { disk->setCapacity({}); });
    }
}

void SimMachine::cutLinkTo(const Machine& other, Nanos span)
{
    cutUntil_[dialedName(other)] = cluster_.world.now() + span;
}

void SimMachine::send(const Command& command)
{
    if (process_) process_->send(Process::kOperator, kClientsDoor, encode(command));
}

bool SimMachine::leads() const { return process_ && process_->leads_; }

std::optional<ClusterSnapshot> SimMachine::snapshot()
{
    return process_ ? process_->machine_.snapshot() : std::nullopt;
}

}  // namespace foreshard::sim
