#pragma once
// ClusterChange gives the planner the facts of a running cluster, and executes its plan
// (docs/internals/changes.md). Calls block.
#include "app/cli/cluster/cluster_command.h"
#include "engine/job/change/change_planner.h"

namespace foreshard {

class ClusterChange {
public:
    struct Options {
        InitFlags flags;  // the wanted job and number of partitions; each may be missing
        Membership here;
        Nanos patience{0};
        bool acceptsPartial = false;
        std::optional<GenerationTask> task = {};
        std::vector<std::uint64_t> earlierStreams = {};  // see NextGeneration
        std::optional<EndedGeneration> savepoint = {};   // of the wanted job
        // Adds what only the leader knows to a draft that reprocesses.
        std::function<Status(const NextGeneration&, ChangePlan&)> examineHistory = {};
    };

    explicit ClusterChange(Options options);

    // Changes nothing.
    Result<ChangePlan> plan(const ChangeRequest& request);
    // REQUIRES: plan() has returned it, and the user has confirmed what it discards and loses.
    Status execute(const ChangePlan& plan);

    // Whether a command that was killed at its switch has already edited the job as wanted.
    bool wasInterrupted() const;

private:
    ChangeFacts gatherFacts() const;
    Status examine(ChangePlan& plan);
    Status examineSettings(ChangePlan& plan);
    Status examineGeneration(NextGeneration& next, ChangePlan& plan) const;
    Result<NextGeneration> beginGeneration() const;
    Status replaceSettings(const ChangePlan& plan) const;

    Options options_;
    const InitFlags& flags_ = options_.flags;
    const Roster& roster_ = options_.here.roster;
    // Of the methods that were examined.
    Bytes settings_;
    std::map<JobMethod, NextGeneration> generations_;
};

}  // namespace foreshard
