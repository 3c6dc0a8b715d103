#pragma once
// Chooses how to change a job: the method that keeps the most, among those that lose no input
// (docs/internals/changes.md). Pure: a data directory or a cluster supplies the facts.
#include "engine/job/change/change_plan.h"

#include <functional>

namespace foreshard {

// Of the whole job.
enum class Reprocessing : std::uint8_t {
    kForbidden,
    kIfNeeded,
    kAlsoIfEditFails,  // although that recomputes the unchanged outputs
    kAlsoIfUnchanged
};

struct ChangeRequest {
    Reprocessing reprocessing = Reprocessing::kIfNeeded;
    bool fromNow = false;
    bool repartitions = false;
    std::optional<JobMethod> confirmed = {};  // no other method is considered
};

struct ChangeFacts {
    bool hasJob = true;
    // Nothing: the job does not compile, which `examine` reports.
    std::optional<StreamSchema> stored = {};
    std::optional<StreamSchema> wanted = {};
    bool isSameQuery = false;
    std::uint32_t partitions = 1;
    OutputOrigin reprocessesFrom = OutputOrigin::kSource;
    bool isFailing = false;     // the stored job cannot hand over its state
    bool hasSavepoint = false;  // of the wanted job

    std::vector<SinkUri> sinks = {};  // of the wanted job
    std::vector<std::string> omittedSinks = {};
    // Whether the sink has the rows that the stored job has written for its output.
    std::function<bool(const ChangePlan&, const SinkUri&)> isBound = {};
    // Adds the notes and losses of a draft, or says why its method is impossible.
    // ErrorReason::kDifferentJob: the jobs differ in more than the method can change. These facts
    // are expensive, so the planner asks only until it has a plan without losses.
    std::function<Status(ChangePlan&)> examine = {};
};

Result<ChangePlan> planChange(const ChangeRequest& request, const ChangeFacts& facts);

}  // namespace foreshard
