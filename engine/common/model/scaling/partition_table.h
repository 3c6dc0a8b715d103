#pragma once
// The partition table, and the messages between the coordinator and the agents. Values only; the
// rules are in engine/cluster/partition/coordinator.
#include "engine/common/base/shared_bytes.h"
#include "engine/common/model/scaling/loss_report.h"
#include "engine/common/model/status/snapshot.h"

#include <algorithm>
#include <variant>

namespace foreshard {

// A machine that runs a node for a partition that it does not own.
struct PartitionGuest {
    std::string machine = {};
    NodeId node = {};
    NodePlace place = {};
    bool lent = false;     // to share the load: the partition fills the node by itself
    bool leaving = false;  // the partition drains the node
    friend bool operator==(const PartitionGuest&, const PartitionGuest&) = default;
};

struct PartitionAssignment {
    std::uint32_t partition = 0;
    std::string owner = {};   // a machine's name; empty: none yet
    std::string target = {};  // of a move; unless it is `live`, the owner must stop its worker
    Epoch epoch = {};
    LogIndex version = 0;  // of the table in which this row last changed
    std::vector<PartitionGuest> guests = {};
    bool live = false;  // the owner keeps working, and moves its shards once the target is a guest
    // Who has chosen the newest move: an operator, so that balancing leaves it, or the balancing.
    bool isPinned = false;
    bool isBalanced = false;

    const PartitionGuest* guest(const std::string& machine) const
    {
        const auto found = std::ranges::find(guests, machine, &PartitionGuest::machine);
        return found == guests.end() ? nullptr : &*found;
    }
    bool isWarmingUp() const { return live && guest(target) != nullptr; }
    friend bool operator==(const PartitionAssignment&, const PartitionAssignment&) = default;
};

struct PartitionTable {
    static constexpr char kKey[] = "partitions";  // of its blob in the control log

    LogIndex version = 0;
    std::vector<PartitionAssignment> rows;  // by partition
    std::vector<std::string> cordoned;
    std::vector<std::string> draining;  // cordoned machines that also give up their partitions
    std::vector<std::string> filled;    // machines that have received their share since they joined
    BalanceMode balance = BalanceMode::kOff;
    std::uint64_t moves = 0;
    std::uint64_t failovers = 0;
    LogEnds logEnds;               // as of this version
    std::uint64_t generation = 0;  // of the rows and the log ends
    friend bool operator==(const PartitionTable&, const PartitionTable&) = default;
};

struct WorkerReport {
    std::uint32_t partition = 0;
    Epoch epoch = {};  // 0: a guest
    bool alive = false;
    std::uint32_t restarts = 0;
    std::uint32_t failures = 0;  // consecutive exits
    std::string problem = {};    // the reason for the last exit, until the worker runs again
    Epoch fencedBy = {};
    std::vector<ClusterSnapshot> summary = {};  // one, if there is a new one
};

// Agent to coordinator. Also the heartbeat.
struct AgentReport {
    std::uint64_t process = 0;
    std::uint64_t seq = 0;
    std::uint64_t term = 0;  // of the coordinator that sent the agent's table
    LogIndex version = 0;
    bool leaving = false;
    bool ended = false;
    std::vector<WorkerReport> workers = {};
    LossReport losses = {};
    std::uint64_t generation = 0;  // with which the process has started
};

// Coordinator to agent: the rows that changed after version `base`.
struct TableUpdate {
    std::uint64_t process = 0;  // of the agent
    std::uint64_t term = 0;
    LogIndex base = 0;
    LogIndex version = 0;
    std::vector<PartitionAssignment> rows = {};
    bool dismissed = false;             // a leaving machine has nothing more to wait for
    std::vector<TableTime> times = {};  // of the whole cluster; empty: unknown
    LossReport losses = {};
};

// A client's command for a worker, or the worker's answer.
struct Relayed {
    std::uint32_t partition = 0;
    std::string client = {};
    SharedBytes message = {};
};

// A machine, or with `partition` one of its workers. As a destination, an empty `machine` stands
// for the partition's owner, or without a partition for the leader.
struct ServicePeer {
    std::string machine = {};
    std::uint32_t partition = kNoPartition;
};

// A message between two instances of a service; see ServiceNetwork.
struct Routed {
    std::string service = {};
    ServicePeer from = {};
    ServicePeer to = {};
    SharedBytes message = {};
};

// Which guests a partition asks for. The coordinator's reply has those that it cannot provide.
struct GuestWishes {
    std::vector<NodeId> nodes = {};
    bool any = false;
    bool standby = false;  // one on another host
};

// Owner to coordinator, repeated while the partition has guests, wants some or is busy.
struct GuestReport {
    Epoch epoch = {};
    LogIndex version = 0;  // of the row that the owner has
    std::vector<NodeId> inService = {};
    std::vector<NodeId> inUse = {};  // they own or follow shards, or a plan needs them
    GuestWishes wishes = {};
    Ppm operatorLoad = 0;    // the forecast of all shards
    bool saturated = false;  // work waits for the operators, whatever their load is
};

// Owner to target: the shards have left. Target to coordinator: the buffer boxes have caught up.
struct HandOver {
    Epoch epoch = {};  // of the owner
};

using PartitionBody =
    std::variant<AgentReport, TableUpdate, Relayed, Routed, GuestReport, GuestWishes, HandOver>;
struct PartitionMessage {
    PartitionBody body;
};

}  // namespace foreshard
