#pragma once
// ClusterChange gives the planner the facts of a running cluster, and executes its plan
// (docs/internals/changes.md). Calls block.
#include "engine/job/change/change_planner.h"
#include "engine/server/generation/generation_switch.h"

namespace foreshard {

// What a change needs from the process that makes it.
struct ChangeHost {
    std::function<void(const std::string&)> say;
    std::function<void(const std::string&)> warn;
    std::function<Result<CommandReply>(const Command&)> ask;    // the leader
    std::function<Status(const SourceSnapshot&)> checkRejects;  // see NextGeneration
};

class ClusterChange {
public:
    struct Options {
        ChangeHost host;
        MachineFolder folder;
        Membership here;
        std::optional<RunWords> wanted = {};  // without a plan; nothing: the running job
        std::uint32_t partitions = 0;         // 0: as many as now
        std::string previousPlan = {};        // see RunWords; empty: that of the running job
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
    const Roster& roster_ = options_.here.roster;
    // Of the methods that were examined.
    Bytes settings_;
    std::map<JobMethod, NextGeneration> generations_;
};

Error noJobConfigured();
// Warns if the job's machines must share a file system.
void warnOfFileSinks(const EngineHostOptions& job,
                     const std::function<void(const std::string&)>& warn);

}  // namespace foreshard
