#pragma once
// The partition table, and the messages between the coordinator and the agents. Values only; the
// rules are in engine/cluster/partition/coordinator.
#include "engine/common/base/shared_bytes.h"
#include "engine/common/model/scaling/loss_report.h"
#include "engine/common/model/snapshot.h"

#include <variant>

namespace foreshard {

struct PartitionAssignment {
    std::uint32_t partition = 0;
    std::string owner = {};   // a machine's name; empty: none yet
    std::string target = {};  // not empty: the owner must stop its worker
    Epoch epoch = {};
    LogIndex version = 0;  // of the table in which this row last changed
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
    LogEnds logEnds;  // as of this version
    friend bool operator==(const PartitionTable&, const PartitionTable&) = default;
};

struct WorkerReport {
    std::uint32_t partition = 0;
    Epoch epoch = {};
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

using PartitionBody = std::variant<AgentReport, TableUpdate, Relayed>;
struct PartitionMessage {
    PartitionBody body;
};

}  // namespace foreshard
