#pragma once
// PlanDriver starts, runs, cancels and undoes cluster plans. A new leader continues them from the
// journal. Lives on the machine's strand.
#include "engine/cluster/overview/command_relay.h"
#include "engine/cluster/overview/journal_store.h"

namespace foreshard {

class PlanDriver {
public:
    // Borrows all three.
    PlanDriver(const CoordinatorPort& port, CommandRelay& relay, JournalStore& store);

    // False: the command is not about a cluster plan. After true, the driver replies.
    Result<bool> take(const std::string& client, const Command& command,
                      const ClusterSnapshot& status);
    bool hasOpenPlan() const;
    // Lists the coordinator's automatic moves as plans, so that they can be cancelled and undone.
    void recordBalancing();
    // REQUIRES: `status` has the partitions' details, and has passed complete().
    void advance(const ClusterSnapshot& status);
    // Lists each cluster plan in place of its members.
    void complete(ClusterSnapshot& status);

private:
    struct Request {
        std::string client;
        Command command;
        PlanPhase partitions = {};
        std::string reason = {};
        PlanForecast forecast = {};  // of `partitions`
    };
    // Of an open plan's current phase.
    struct Progress {
        Nanos since{0};
        Nanos retryAt{0};
        bool awaitsReplies = false;
    };

    Result<bool> begin(Request request, const ClusterSnapshot& status);
    Status addMove(Request& request, const PartitionStep& step,
                   const ClusterSnapshot& status) const;
    void begun(const Request& request, const PartitionReplies& replies);
    Status undo(const Request& request, const ClusterPlan& plan, const ClusterSnapshot& status);
    Status cancel(const Request& request, ClusterPlan& plan, const ClusterSnapshot& status);
    Status checkRoom() const;
    ClusterPlan& add(const Request& request, std::vector<PlanPhase> phases);
    void reply(const Request& request, CommandReply reply);
    // These return true when the phase is over, and an error when the plan cannot continue.
    Result<bool> movePartitions(ClusterPlan& plan, const ClusterSnapshot& status);
    Result<bool> changeShards(ClusterPlan& plan, const ClusterSnapshot& status);
    void sent(LogIndex number, std::size_t phase, const PartitionReplies& replies);
    void stop(ClusterPlan& plan, const Error& error);
    ClusterPlan* find(LogIndex number);
    Progress& progressOf(const ClusterPlan& plan);

    const CoordinatorPort& port_;
    CommandRelay& relay_;
    JournalStore& store_;
    std::vector<ClusterPlan>& plans_;
    PlansByNumber known_;
    std::map<LogIndex, Progress> progress_;
};

}  // namespace foreshard
