#pragma once
// IntervalPlanner keeps the measurements from which a recovery target sets checkpoint intervals.
// It steadies them, because an interval that follows every fluctuation costs more checkpoints for
// the same worst replay. Pure.
#include "engine/common/model/load.h"
#include "engine/control/view/interval_comparison.h"

#include <map>
#include <vector>

namespace foreshard {

class FailoverModel;

class IntervalPlanner {
public:
    // Loads are in nodes.
    struct Shard {
        ShardId id;
        NodeId node;
        std::uint32_t overrideMs = 0;
        LoadForecast forecast;
        double outlook = 0;  // announced for the next minute
        double backlog = 0;  // seconds of work
        double load = 0;     // these three are measured
        double recordsPerSecond = 0;
        double bytesPerSecond = 0;
        IntervalDecision* inForce = nullptr;  // not null
        std::uint32_t stage = 0;
    };

    // `failover` is null outside a partition, and outlives the planner.
    IntervalPlanner(Nanos longest, const FailoverModel* failover)
        : longest_(longest), failover_(failover)
    {
    }

    void noteCheckpoint(const CheckpointInfo& info) { costs_.note(info); }
    // Forgets the loads, after a catch-up.
    void restart();
    // Changes the intervals only under a recovery target.
    void plan(Instant now, const IntervalPolicySetting& policy, Nanos restoreTime,
              const std::vector<Shard>& shards);
    const IntervalGain& gain() const { return comparison_.gain(); }

private:
    struct Steadied {
        double planned = 0;  // rises at once, and falls within seconds
        double load = 0;
        double recordsPerSecond = 0;
    };
    // A backlog counts once it has lasted a second; a shorter one is a stall of the machine.
    struct Backlog {
        Instant since;
        double least = 0;
        double leastBefore = 0;
    };

    void steady(Instant now, const std::vector<Shard>& shards);
    double lastingBacklog(NodeId node, Instant now, double seconds);
    void divideBudgets(Instant now, const IntervalPolicySetting& policy, Nanos restoreTime,
                       const std::vector<Shard>& shards);
    Nanos longestInterval(const IntervalPolicySetting& policy) const;
    void compare(Instant now, const IntervalPolicySetting& policy,
                 const std::vector<Shard>& shards);

    Nanos longest_;
    const FailoverModel* failover_;
    Nanos plannedFor_{0};
    CheckpointCosts costs_;
    IntervalComparison comparison_;
    ShardTable<Steadied> steadied_;
    std::map<NodeId, Backlog> backlogs_;
    std::optional<Instant> plannedAt_;
    std::optional<Instant> nextComparison_;
    IntervalPolicySetting comparedFor_;
};

}  // namespace foreshard
