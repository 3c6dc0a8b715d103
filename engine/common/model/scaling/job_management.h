#pragma once
// What clients ask and see of a cluster's job. The payloads are described in
// engine/server/deploy/FORMAT.md.
#include "engine/common/base/names.h"
#include "engine/common/base/time.h"
#include "engine/common/model/scaling/partition_snapshot.h"

#include <cstdint>
#include <string>
#include <vector>

namespace foreshard {

enum class JobAction : std::uint8_t {
    kDeploy = 0,
    kRollBack = 1,
    kRescale = 2,
    kBackUp = 3,
    kStop = 4,
    kResume = 5,
    kCancel = 6,        // the running task
    kRunStatements = 7  // on the catalog; see statement_result.h
};
template <>
inline constexpr std::array kNames<JobAction> = {"deploy", "roll-back", "rescale", "back-up",
                                                 "stop",   "resume",    "cancel",  "statements"};

// Starts a task. A dry run is repeated until CommandReply::job has its plan.
struct ManageJobCommand {
    JobAction action = JobAction::kDeploy;
    std::uint64_t task = 0;         // drawn by the client, so that a repetition starts nothing
    std::string sql = {};           // may contain passwords: never log or record it
    std::uint32_t version = 0;      // of kRollBack
    std::uint32_t partitions = 0;   // of kRescale
    std::uint32_t fromVersion = 0;  // refused with kStale unless this is the current version
    bool reprocess = false;         // the operator has agreed to discard state
    bool acceptPartial = false;
    std::uint32_t method = 0;  // the plan's JobMethod
};
// Asks for the job's versions; the answer is CommandReply::job.
struct JobVersionsCommand {};

enum class JobPhase : std::uint8_t {
    kUnmanaged = 0,  // one process, or a cluster that takes no ManageJobCommand
    kNoJob = 1,
    kRunning = 2,
    kStopped = 3  // an operator has stopped the sources
};
template <>
inline constexpr std::array kNames<JobPhase> = {"unmanaged", "none", "running", "stopped"};

enum class JobTaskState : std::uint8_t {
    kNone = 0,
    kRunning = 1,
    kDone = 2,
    kFailed = 3
};
template <>
inline constexpr std::array kNames<JobTaskState> = {"none", "running", "done", "failed"};

struct JobTask {
    std::uint64_t id = 0;
    JobAction action = JobAction::kDeploy;
    JobTaskState state = JobTaskState::kNone;
    std::string actor = {};
    std::string machine = {};  // that runs it
    std::string text = {};     // the current step, or the outcome
    WallMillis startedMs = 0;
    WallMillis endedMs = 0;
    bool needsPartial = false;  // it has failed only because `acceptPartial` was not set
    friend bool operator==(const JobTask&, const JobTask&) = default;
};

// An object that a statement has created, and the health of its job.
struct CatalogEntry {
    std::string name;  // with its schema, unless that is public
    std::string kind = {};
    std::vector<std::string> reads = {};
    std::uint64_t generation = 0;  // 0: it has no job, and the rest is not set
    std::string state = {};        // that of its first partition that does not run, or "running"
    std::vector<std::string> machines = {};  // by partition; empty while one is unassigned
    std::uint64_t records = 0;
    std::uint64_t recordsPerSecond = 0;
    std::uint64_t lagRecords = 0;
    std::uint64_t lagMs = 0;
    std::string problem = {};
    std::vector<PartitionSnapshot> partitions = {};  // only in the cluster's status
    bool isInError = false;  // the problem is a rejected row or a failed value
    std::uint64_t lateRows = 0;

    bool hasJob() const { return generation != 0; }
    bool runs() const { return state == "running" || state == "done" || state == "moving"; }
    friend bool operator==(const CatalogEntry&, const CatalogEntry&) = default;
};

struct JobSnapshot {
    JobPhase phase = JobPhase::kUnmanaged;
    std::uint32_t version = 0;
    std::uint32_t partitions = 0;  // 0: undivided
    std::uint64_t generation = 0;  // shard and checkpoint numbers start again with each
    JobTask task = {};             // the newest
    friend bool operator==(const JobSnapshot&, const JobSnapshot&) = default;
};

}  // namespace foreshard
