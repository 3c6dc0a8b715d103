#pragma once
// MilestoneTracker finds failures, moves and deployments in the coordinator's view, and measures
// how long their partitions take to run again. It continues the previous leader's book. Pure.
#include "engine/cluster/history/history_messages.h"
#include "engine/cluster/partition/coordinator/coordinator_view.h"

namespace foreshard {

class MilestoneTracker {
public:
    static constexpr std::size_t kMilestonesMax = 100;

    struct Election {
        WallMillis wonMs = 0;
        WallMillis lastContactMs = 0;  // with the previous leader
    };

    // Borrows the view.
    MilestoneTracker(const CoordinatorView& view, MilestoneBook book, Election election);

    // Call before the coordinator reacts to the view. Returns an event for each finished failover.
    std::vector<Say> observe(const Roster& roster, WallMillis now);
    void add(Milestone milestone);
    // Names the deployment that is in progress or has just ended.
    void setVersion(std::uint64_t version);
    const MilestoneBook& book() const { return book_; }

private:
    struct Worker {
        std::optional<std::uint32_t> failures;
        WallMillis runningSinceMs = 0;  // 0: it does not run
        std::string owner;
    };

    void observeJob(const Roster& roster);
    void observeMachine(const CoordinatorView::Host& host);
    void observePartition(const PartitionAssignment& row, bool expectsExits);
    void reopenFailure(const std::string& machine, std::uint32_t partition);
    void addFailure(const std::string& machine);
    bool hasResumed(const Milestone& milestone, std::uint32_t partition) const;
    bool finish(Milestone& milestone) const;

    const CoordinatorView& view_;
    MilestoneBook book_;
    Election election_;
    WallMillis nowMs_ = 0;
    std::map<std::string, WallMillis> contacts_;  // the last with each machine, in this term
    std::vector<Worker> workers_;
};

}  // namespace foreshard
