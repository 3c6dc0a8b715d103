#pragma once
// What the leader stores about the job, and sends to the machine that runs a task (FORMAT.md).
// Pure.
#include "engine/common/model/scaling/job_reports.h"

namespace foreshard {

inline constexpr char kJobOrderService[] = "job-orders";
inline constexpr char kJobReportService[] = "job-reports";

struct StoredVersion {
    JobVersion shown = {};  // number 0: no version
    std::uint64_t task = 0;
    std::uint64_t generation = 0;
    std::uint64_t runStream = 0;
    std::vector<std::uint64_t> cut = {};  // the savepoint at which the generation ended, if any
    Bytes settings = {};
};

struct StoredTask {
    JobTask shown = {};
    std::string title = {};
};

struct TaskRequest {
    ManageJobCommand command = {};
    bool isDryRun = false;
    std::uint64_t rosterVersion = 0;
    std::uint32_t version = 0;                    // the current one
    bool isFailing = false;                       // a partition cannot take part in a savepoint
    StoredVersion target = {};                    // of kRollBack
    StoredVersion expired = {};                   // of a clean-up
    std::vector<std::uint64_t> sinkStreams = {};  // of all versions
    bool hasFailed = false;                       // now or recently, perhaps because of a source

    // The leader's own order to delete the generation of `expired`.
    bool isCleanUp() const { return command.action == JobAction::kCancel; }
};

struct TaskOrder {
    std::uint64_t task = 0;
    bool cancels = false;
    Bytes request = {};  // empty: the task has been started
};

inline auto fieldsOf(StoredVersion& v)
{
    return std::tie(v.shown, v.task, v.generation, v.runStream, v.cut, v.settings);
}
inline auto fieldsOf(StoredTask& v)
{
    JobTask& t = v.shown;
    return std::tie(t.id, t.action, t.state, t.actor, t.machine, t.text, t.startedMs, t.endedMs,
                    v.title);
}
inline auto fieldsOf(TaskRequest& v)
{
    ManageJobCommand& c = v.command;
    return std::tie(c.action, c.task, c.sql, c.version, c.partitions, c.reprocess, c.acceptPartial,
                    c.method, v.isDryRun, v.rosterVersion, v.version, v.isFailing, v.target,
                    v.expired, v.sinkStreams, v.hasFailed);
}
inline auto fieldsOf(TaskOrder& v) { return std::tie(v.task, v.cancels, v.request); }

}  // namespace foreshard
