#pragma once
// WorkerCore decides what a worker does next, from a guest to the running owner of its partition,
// and which failures it retries. The program and the simulation execute the steps. Pure.
#include "engine/cluster/worker/follow_pace.h"
#include "engine/common/base/result.h"
#include "engine/common/model/scaling/partition_table.h"

#include <optional>
#include <string>

namespace foreshard {

// An owner takes all steps after the first, in this order.
enum class WorkerStep : std::uint8_t {
    kFollow,            // the target of a move copies the partition log
    kBind,              // prepares the partition's directory
    kRestore,           // claims the partition log, and fills the directory from it
    kAttach,            // connects the node and the local copies to the restored state
    kFencePredecessor,  // see predecessor_steps.h
    kEmptySinks,        // likewise
    kChangeSinks,       // the steps of a JobChangeCore
    kLead               // starts the engine
};

class WorkerCore {
public:
    // A step that needs another partition or a sink is retried for so long. The worker then exits,
    // so that the cluster's status shows the problem.
    static constexpr Nanos kRetryTimeout = 20s;

    struct Next {
        WorkerStep step;
        Nanos delay{0};
    };
    struct Outcome {
        Status status;
        Instant began;
        Instant ended;
        bool awaitsRepair = false;  // see PartitionLog
    };
    struct Reaction {
        Status status = {};  // a failure ends the worker
        std::string warning = {};
        bool isReadyToOwn = false;
    };

    explicit WorkerCore(std::string machine) : machine_(std::move(machine)) {}

    // False: the worker was the owner, has been replaced, and must exit.
    bool assign(const PartitionAssignment& row);
    // The node of a move's target has all shards.
    void shardsArrived(Instant now) { follows_ = pace_.isDue(now); }

    // Nothing: wait for one of the calls above. Otherwise execute the step, and call finish().
    std::optional<Next> begin();
    Reaction finish(const Outcome& outcome);

    // Whether to exit instead of stopping the engine, which would wait for its held batches.
    bool exitsOnStop(bool holdsBatches) const { return !leads_ || holdsBatches; }

    const PartitionAssignment& row() const { return row_; }
    // 0: the worker does not own the partition.
    Epoch epoch() const { return epoch_; }
    bool isGuest() const { return row_.guest(machine_) != nullptr; }
    bool leads() const { return leads_; }
    // Why the restore is being retried; empty if it is not.
    const std::string& problem() const { return problem_; }

private:
    Reaction retry(const Outcome& outcome);

    std::string machine_;
    PartitionAssignment row_;
    Epoch epoch_;
    FollowPace pace_;
    bool follows_ = false;
    Next next_{WorkerStep::kBind};  // of an owner
    std::optional<WorkerStep> running_;
    std::optional<Instant> failingSince_;
    std::string problem_;
    bool leads_ = false;
};

}  // namespace foreshard
