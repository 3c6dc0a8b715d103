#pragma once
// Lookahead prepares shards for forecast or declared load. It passes the next minutes' loads to the
// interval policy, and offers the balancer each slow action as late as is safe. Pure.
#include "engine/control/memory/load_memory.h"
#include "engine/control/plans/planner.h"
#include "engine/control/plans/preparation_log.h"

#include <map>
#include <optional>
#include <vector>

namespace foreshard {

class Lookahead {
public:
    // `loads` is that of `parts`.
    Lookahead(PeakPlanner::Parts parts, LoadTracker& loads, const Planner& planner,
              LoadMemory& memory);

    // `wantedNodes`: 0 unless capacity control sets the number of nodes.
    void update(const CapacityAdvice& advice, const std::vector<LoadExpectation>& expectations,
                std::uint32_t wantedNodes);
    void tick(Instant now);
    // The last 16, newest last, numbered from 1.
    const std::vector<CapacityAction>& actions() const { return log_.actions(); }
    // The preparations that the last draft() found not yet due.
    const std::vector<PlannedAction>& planned() const { return planned_; }
    const std::vector<ShardShares>& shares() const { return shares_; }

    // The preparation that is due. REQUIRES: every shard is live, and no plan is in progress.
    std::optional<Preparation> draft(Instant now);
    void taken(const Preparation& preparation) { log_.add(preparation, memory_.nowMs()); }
    // False while a merge would reverse a preparation.
    bool allowsMerges() const;

private:
    // How many minutes before the load an action of this duration starts.
    Minute leadOf(Nanos duration) const;
    std::optional<Preparation> splitForNodes() const;
    std::optional<Preparation> prepare(Instant now, const ShardPeak& peak) const;

    PeakPlanner::Parts parts_;
    LoadTracker& loads_;
    const Planner& planner_;
    const LoadMemory& memory_;
    ShardOutlook outlook_;
    ShardOutlook intervalOutlook_;  // also has a forecast that saves no nodes
    PreparationLog log_;
    std::uint32_t wantedNodes_ = 0;
    Instant tickedAt_;
    bool outlookSet_ = false;
    std::map<ShardId, std::int64_t> foreseenMs_;  // when a shard's need first appeared
    std::vector<PlannedAction> planned_;
    std::vector<ShardShares> shares_;
    std::pair<Minute, std::size_t> sharesFor_;  // the period and the number of shards
};

}  // namespace foreshard
