#pragma once
// PartitionMachine is the cluster logic of one machine of a cluster: the transport, the
// membership list, the agent and, while the machine leads, the coordinator. Everything runs on the
// strand of its Env, including the control log and all callbacks.
//
// The host delivers traffic to kMachinesDoor and kClientsDoor and dials dialedName() of every
// control machine, as for MachineDoor. On a machine with the role control, the host then opens the
// control log on env(), forwards the log's leadership changes to lead(), and calls attach().
#include "engine/cluster/membership/machine_door.h"
#include "engine/cluster/membership/roster_keeper.h"
#include "engine/cluster/partition/coordinator/agent.h"
#include "engine/cluster/partition/coordinator/coordinator_service.h"
#include "engine/common/model/status/history.h"

namespace foreshard {

// Of a blob that never exists. Once its removal is committed, so is every earlier proposal.
inline constexpr char kBarrierKey[] = "barrier";

class MachineAdmin;
struct CoordinatorScope;

class PartitionMachine {
public:
    // Every callback but the last two may be empty.
    struct Options {
        Machine self;
        Roster roster;
        std::string version = {};  // of the program
        std::uint32_t protocol = kProtocol;
        BalanceMode balance = BalanceMode::kOff;  // until `ctl balance` sets another mode
        LogSink log = {};
        std::function<void(const Roster&)> onRoster = {};  // a newer one, to store and to dial
        std::function<void()> onNoLeader = {};             // every 15 s without a leader
        // The coordinator's events. If set, HistoryCommand is forwarded from "control" to
        // "history".
        std::function<void(HistoryEntry)> onHistory = {};
        std::function<void()> onLeaderHeard = {};           // several times a second
        std::vector<MakeCoordinatorService> services = {};  // recreated for each term
        // See MachineDoor::Heard::overheard.
        std::function<void(const std::string&, const SharedBytes&)> onClientMessage = {};
        // For RosterKeeper::NodeRules; empty: no machine is.
        std::function<bool(const Machine&)> isProvisioned = {};
        // Called again and again while this machine leads a cluster that awaits its conversion.
        std::function<void(RosterKeeper&)> convert = {};
        // For the jobs that statements have created. See CoordinatorScope and Coordinator::drain().
        std::function<Result<bool>(const std::string& client, const Command&)> divert = {};
        std::function<bool(const Machine&)> drainOtherJobs = {};
        // As RosterKeeper::ask(), for a request that names a job.
        std::function<void(const std::string&, const std::string&, const RosterAsked&)> askJob = {};
        std::uint32_t awaitedMachines = 0;  // see MachineWait
    };

    PartitionMachine(Env& env, Options options, PartitionWorkers& workers);
    ~PartitionMachine();
    PartitionMachine(const PartitionMachine&) = delete;
    PartitionMachine& operator=(const PartitionMachine&) = delete;

    Status start();
    // Its network reaches the other members of the control log.
    Env& env();
    // `raft` is null with etcd, which needs `resign` instead. Destroy the log just before this
    // object.
    RosterKeeper& attach(ReplicatedLog& log, RaftMember* raft, std::function<void()> resign = {});
    // Enables join-token, remove-machine and the failover drill. Call right after attach().
    void setAdmin(MachineAdmin& admin);
    // May be called before attach().
    void lead(bool leads);
    // Counts and logs a peer that the network has refused.
    void refused(const std::string& text);

    // Once the deployed job has another generation, the host calls these two in turn. `done` is
    // called when the old generation has no worker here. The second call replaces the agent at its
    // address, and any coordinator. The other jobs' workers keep running.
    void endGeneration(Strand::Task done);
    Status beginGeneration(Roster roster, BalanceMode balance);

    // To stop a machine: agent().drain(), agent().shutDown(), then RosterKeeper::handOver().
    Agent& agent();
    MachineDoor& door();
    // What the coordinators of all jobs share.
    CoordinatorScope scope();
    // Of the machine itself.
    ServiceNetwork& services();
    // Takes what the ServiceNetwork of a worker sends.
    void route(std::uint32_t partition, Routed routed);
    // The status of the whole cluster; empty unless the coordinator runs on this machine.
    std::optional<ClusterSnapshot> snapshot();

private:
    struct Parts;
    std::unique_ptr<Parts> parts_;
};

}  // namespace foreshard
