#pragma once
// CoordinatorView is what the coordinator knows from the agents' reports: which machines are
// reachable, and how each partition's worker is doing. A new leader rebuilds the view within one
// round of reports. Pure. Its clock stands still while the coordinator is paused, so that such a
// pause is not mistaken for the failure of other machines.
#include "engine/cluster/membership/slowdown.h"
#include "engine/cluster/partition/coordinator/job_loads.h"
#include "engine/common/model/cluster.h"
#include "engine/common/model/scaling/partition_table.h"
#include "engine/control/view/effects.h"

#include <map>

namespace foreshard {

class CoordinatorView {
public:
    static constexpr Nanos kLostAfter = 1s;
    // For a machine that was never heard, or that sends but does not receive.
    static constexpr Nanos kGivenUpAfter = 5s;

    struct Host {
        Machine machine;
        AgentReport report;  // the newest, without summaries
        NodeState state = NodeState::kStarting;
        Nanos heard{0};  // when the agent last confirmed the current table
        Nanos removingUntil{0};
        Nanos suspectUntil{0};  // the machine or one of its workers failed recently
    };
    struct Partition {
        WorkerReport worker;
        ClusterSnapshot summary;         // has exactly one entry in `partitions`
        std::optional<double> forecast;  // smoothed, in Ppm
        std::optional<Nanos> failingSince;
        std::optional<Nanos> assignedAt;  // until the new worker runs
        Nanos summarizedAt{0};
        std::uint64_t lastEvent = 0;
        bool replaced = false;  // `summary` is that of a previous worker
    };

    CoordinatorView(Term term, PartitionTable table, std::string leader = {});

    void tick(Nanos ran, const Roster& roster, const std::vector<MachineSnapshot>& seen,
              const Slowdowns& slowdowns = {});
    // False: the report is out of order, or the machine is unknown.
    bool heard(const std::string& machine, AgentReport report);
    void commit(PartitionTable table);
    // Treats the machine as leaving for a few seconds.
    void removing(const std::string& machine);
    void suspect(const std::string& machine, Nanos span);
    void setLends(bool lends) { lends_ = lends; }
    std::vector<Say> takeEvents() { return std::exchange(events_, {}); }

    Nanos now() const { return now_; }
    // A timeout or period that allows for the slowest machine.
    Nanos stretch(Nanos usual) const { return slowdown_.stretch(usual); }
    const PartitionTable& table() const { return table_; }  // committed
    const std::map<std::string, Host>& hosts() const { return hosts_; }
    const std::vector<Partition>& partitions() const { return partitions_; }
    const LogEnds& logEnds() const { return logEnds_; }
    const Host* host(const std::string& name) const;
    bool isLost(const std::string& name) const;
    bool isLeaving(const Host& host) const;
    // Every machine has reported, or has had time to.
    bool isComplete() const;
    // False: the coordinator itself is probably cut off.
    bool hearsQuorum() const { return hearsQuorum_; }
    const std::string& leader() const { return leader_; }
    // Autoscaling lends machines to overloaded partitions, as the balance mode `auto` does.
    bool lends() const { return lends_; }
    TableUpdate updateFor(const Host& host) const;
    PartitionSnapshot describe(std::uint32_t partition) const;
    // Regardless of a move.
    PartitionState workerState(std::uint32_t partition) const;
    // As the partition's owner sees it; null if that node is not in service.
    const NodeSnapshot* guestNode(std::uint32_t partition, NodeId node) const;
    // Totals, partitions and one node for each machine that runs workers.
    ClusterSnapshot snapshot() const;

    OtherJobs others = {};  // the coordinator sets them before each decision

private:
    void setState(Host& host, NodeState state);
    void takeWorker(const std::string& machine, WorkerReport& report);
    void takeLosses(const Host& host, const LossReport& losses);
    void takeSummary(std::uint32_t id, ClusterSnapshot summary);
    std::vector<const ClusterSnapshot*> summaries() const;

    Term term_;
    PartitionTable table_;
    Nanos now_{0};
    Slowdown slowdown_;
    bool hearsQuorum_ = false;
    bool lends_ = false;
    std::string leader_;
    std::map<std::string, Host> hosts_;
    std::vector<Partition> partitions_;
    LogEnds logEnds_;
    ClusterSnapshot retired_;  // the counters of replaced workers
    std::uint64_t workerFailures_ = 0;
    std::vector<Say> events_;
    std::vector<TableTime> times_;  // as of the last tick
};

}  // namespace foreshard
