#pragma once
// A simulated partitioned cluster with real Raft, coordinator and agents, and scripted workers.
// The machines "a" to "c" have the role control; "d" is only a node.
#include "engine/cluster/membership/machine_door.h"
#include "engine/cluster/partition/coordinator/coordinator_core.h"
#include "engine/cluster/partition/coordinator/partition_machine.h"
#include "engine/cluster/partition/coordinator/worker_summary.h"
#include "engine/common/env/sim/world.h"
#include "engine/common/wire/partition_codec.h"
#include "engine/storage/control_log/control_member.h"
#include "tests/engine/cluster/coordinator/metered_worker.h"

#include <QByteArray>

#include <set>

namespace foreshard::test {

struct WorkerScript {
    std::map<std::uint32_t, MeteredWorker> metered;  // the others report only their shards' load
    std::map<std::uint32_t, Ppm> loads;
    std::map<std::uint32_t, Epoch> claims;  // the highest epoch in each partition log
    std::map<std::uint32_t, GuestWishes> wishes;
    std::map<std::uint32_t, Ppm> operatorLoads;
    std::set<char> crashing, hanging, brokerless, isolated;
    std::set<char> warming;    // targets that are not ready yet
    std::set<char> lingering;  // whose workers keep running when they are stopped
    std::set<std::uint32_t> restoring;
    std::uint64_t stateBytes = 0;
    std::int64_t lagMs = 0;
    std::uint64_t sinkRows = 0;
    std::function<void(HistoryEntry)> onHistory;
    std::vector<MakeCoordinatorService> services;
    std::function<void(char machine, PartitionMachine::Options&)> adjustOptions;
    std::uint32_t awaitedMachines = 0;
    int starts = 0;
};

struct ScriptedMachine final : Network, PartitionWorkers {
    ScriptedMachine(sim::World& world, sim::SimDisk& disk, const Roster& roster, char letter,
                    WorkerScript& shared)
        : name(letter),
          self(*machineNamed(roster, std::string(1, letter))),
          script(shared),
          process(world.startProcess(self.name, {&disk})),
          outer(world.env(world.strand(process, self.name))),
          machine(env, machineOptions(roster), *this)
    {
        FS_CHECK(machine.start().ok());
        report();
        if (!self.is(MachineRole::kControl)) return;
        ControlMember::Options options{DataDirectory("data"), {}};
        options.raft.core.id = self.member;
        options.raft.core.seed = env.random.next();
        options.raft.core.electionTimeout = 600ms;
        options.raft.first.members.voters = {MemberId{0}, MemberId{1}, MemberId{2}};
        options.onLead = [this](bool leads) { machine.lead(leads); };
        log = ControlMember::open(machine.env(), options).value();
        keeper = &machine.attach(*log, &log->raft());
    }

    PartitionMachine::Options machineOptions(const Roster& roster) const
    {
        PartitionMachine::Options made{.self = self,
                                       .roster = roster,
                                       .onHistory = script.onHistory,
                                       .services = script.services,
                                       .awaitedMachines = script.awaitedMachines};
        if (script.adjustOptions) script.adjustOptions(name, made);
        return made;
    }

    Status open(const std::string& door, Strand& strand, Handler handler) override
    {
        return outer.network.open(name + door, strand, std::move(handler));
    }
    void close(const std::string& door) override { outer.network.close(name + door); }
    void send(const std::string& from, const std::string& to, SharedBytes message) override
    {
        if (to.starts_with("peer:")) return answers.push_back(decode(message).value());
        if (from != kMachinesDoor) return outer.network.send(from, name + to, message);
        if (!script.isolated.contains(name) && !script.isolated.contains(to.back()))
            outer.network.send(dialedName(self), to.back() + from, message);
    }

    void start(std::uint32_t partition, Epoch epoch) override
    {
        FS_CHECK(!running.contains(partition) && !guests.contains(partition));
        ++script.starts;
        if (epoch == Epoch{})
            guests.insert(partition);
        else
            claim(partition, epoch);
        if (script.crashing.contains(name)) end(partition, "the disk is broken");
    }
    void claim(std::uint32_t partition, Epoch epoch)
    {
        running[partition] = epoch;
        script.claims[partition] = std::max(script.claims[partition], epoch);
    }
    void assign(const PartitionAssignment& row) override
    {
        rows[row.partition] = row;
        if (row.owner == self.name && guests.erase(row.partition) > 0)
            claim(row.partition, row.epoch);
        warmUp(row.partition);
    }
    void warmUp(std::uint32_t partition)
    {
        const PartitionAssignment& row = rows[partition];
        const bool works = !script.warming.contains(name) && !script.hanging.contains(row.owner[0]);
        if (guests.contains(partition) && row.target == self.name && works)
            tell(partition, kHandOverService, {HandOver{row.epoch}});
    }
    void tell(std::uint32_t partition, const char* service, const PartitionMessage& message)
    {
        machine.route(partition, {service, {}, {}, encodePartitionMessage(message)});
    }
    void deliver(Routed routed) override { delivered.push_back(std::move(routed)); }
    void reportGuests(std::uint32_t partition)
    {
        const PartitionAssignment& row = rows[partition];
        GuestReport made{row.epoch, row.version};
        for (const PartitionGuest& guest : row.guests)
            if (!guest.leaving) made.inService.push_back(guest.node);
        made.wishes = script.wishes[partition];
        made.operatorLoad = script.operatorLoads[partition];
        tell(partition, kGuestService, {made});
    }
    void stop(std::uint32_t partition) override
    {
        if (!script.hanging.contains(name) && !script.lingering.contains(name)) kill(partition);
    }
    void kill(std::uint32_t partition) override { end(partition, {}); }
    void end(std::uint32_t partition, const std::string& why, Epoch fencedBy = {})
    {
        if (running.erase(partition) + guests.erase(partition) == 0) return;
        env.strand.post([=, this] { machine.agent().workerEnded(partition, why, fencedBy); });
    }
    void sendTimes(std::uint32_t, const std::vector<TableTime>&) override {}
    void relay(std::uint32_t partition, const std::string& client, SharedBytes bytes) override
    {
        const auto command = std::get<Command>(decode(bytes).value());
        CommandReply reply;
        reply.message = self.name + " for " + command.actor;
        const bool status = std::holds_alternative<StatusCommand>(command.body);
        machine.agent().workerAnswered(partition, client,
                                       status ? encode(engine(partition)) : encode(reply));
    }
    ClusterSnapshot engine(std::uint32_t partition) const
    {
        ClusterSnapshot made;
        made.state = EngineState::kRunning;
        made.uptimeSeconds = 1;
        made.recordsApplied = 100;
        made.source.recordsIn = made.source.bytesIn = 10;
        made.sink.rows = script.sinkRows;
        made.recoveriesDone = 1;
        made.latency.p99 = partition;
        made.flow.lagMs = made.flow.inputLagMs = script.lagMs;
        made.shards.emplace_back().state =
            script.restoring.contains(partition) ? ShardState::kRestoring : ShardState::kLive;
        made.stages.emplace_back().figures.stateBytes = script.stateBytes;
        made.shards.back().predicted = script.loads[partition];
        if (script.brokerless.contains(name)) made.source.problem = "no broker";
        return made;
    }
    void report()
    {
        env.strand.postAfter(Agent::kSummaryEvery, [this] { report(); });
        if (script.hanging.contains(name)) return;
        for (const std::uint32_t partition : std::set(guests)) {
            machine.agent().workerReported(partition, startingSummary());
            warmUp(partition);
        }
        for (const auto& [partition, epoch] : std::map(running)) {
            reportGuests(partition);
            if (epoch < script.claims[partition])
                end(partition, "fenced", script.claims[partition]);
            else if (const auto one = script.metered.find(partition); one != script.metered.end())
                machine.agent().workerReported(partition, one->second.report(engine(partition)));
            else
                machine.agent().workerReported(partition, summarizeWorker(engine(partition)));
        }
    }

    char name;
    Machine self;
    WorkerScript& script;
    sim::ProcessId process;
    Env outer;
    Env env{outer.strand, outer.disk, *this, outer.random};
    std::map<std::uint32_t, Epoch> running;
    std::set<std::uint32_t> guests;
    std::map<std::uint32_t, PartitionAssignment> rows;
    std::vector<Routed> delivered;
    std::vector<Message> answers;
    PartitionMachine machine;
    std::unique_ptr<ControlMember> log;
    RosterKeeper* keeper = nullptr;
};

struct CoordinatorRig : WorkerScript {
    explicit CoordinatorRig(const std::string& started = "abcd", std::uint64_t seed = 1)
        : world(seed)
    {
        roster.cluster = roster.version = 7;
        roster.partitions = 8;
        roster.dataFormat = kDataFormat;
        for (std::uint32_t i = 0; i < 4; ++i) {
            const auto name = static_cast<char>('a' + i);
            roster.machines.push_back({{name},
                                       std::string(64, name),
                                       {},
                                       {},
                                       *parseRoles(i < 3 ? "edge,node" : "node"),
                                       MemberId{i},
                                       NodeId{i}});
            disks[name] = &world.sites().addDisk();
        }
        for (const char name : started)
            boot(name);
        world.runFor(6s);
    }
    void boot(char name) { machines.try_emplace(name, world, *disks[name], roster, name, *this); }
    void crash(char name)
    {
        world.crash(machines.at(name).process);
        machines.erase(name);
    }
    char leader()
    {
        for (auto& [name, one] : machines)
            if (!isolated.contains(name) && one.machine.snapshot()) return name;
        return '?';
    }
    char follower() { return leader() == 'a' ? 'b' : 'a'; }
    ClusterSnapshot status() { return machines.at(leader()).machine.snapshot().value(); }
    // The number of workers on each machine after `span`, such as "2222".
    QByteArray countsAfter(Nanos span)
    {
        world.runFor(span);
        std::string counts;
        for (const char name : {'a', 'b', 'c', 'd'})
            counts +=
                std::to_string(machines.contains(name) ? machines.at(name).running.size() : 0);
        return QByteArray::fromStdString(counts);
    }
    // Each machine with the partition whose guest it is, such as "a3b0".
    QByteArray guests() const
    {
        std::string all;
        for (const auto& [name, one] : machines)
            for (const std::uint32_t partition : one.guests)
                all += name + std::to_string(partition);
        return QByteArray::fromStdString(all);
    }
    std::ptrdiff_t count(PartitionState state)
    {
        return std::ranges::count(status().partitions, state, &PartitionSnapshot::state);
    }
    // Through a machine that does not lead.
    template <class Answer = CommandReply>
    Answer ask(const Command& command, PeerRole role = PeerRole::kOperator)
    {
        ScriptedMachine& via = machines.at(follower());
        via.answers.clear();
        via.send(provenName("peer:1", {role, "ann", std::string(64, 'f')}), kClientsDoor,
                 encode(command));
        world.runFor(300ms);
        return std::get<Answer>(via.answers.at(0));
    }

    sim::World world;
    Roster roster;
    std::map<char, sim::SimDisk*> disks;
    std::map<char, ScriptedMachine> machines;
};

}  // namespace foreshard::test
