#pragma once
// The contents of CommandReply::job. Pure.
#include "engine/common/model/scaling/field_codec.h"
#include "engine/common/model/scaling/job_management.h"

namespace foreshard {

// How a cluster gets to another job; see docs/jobs/changing-a-job.md.
enum class JobMethod : std::uint8_t {
    kNothing = 0,
    kStart = 1,
    kSettings = 2,
    kEdit = 3,
    kReprocess = 4,
    kSavepoint = 5,
    kRepartition = 6,
    kContinue = 7  // an edit that applies from now on
};
template <>
inline constexpr std::array kNames<JobMethod> = {
    "nothing", "start", "apply", "edit", "reprocess", "savepoint", "repartition", "continue"};

struct JobChangePlan {
    JobMethod method = JobMethod::kNothing;
    bool discards = false;   // state, or the rows of a sink
    bool isPartial = false;  // the new results may lack deleted input
    std::vector<std::string> notes = {};
};

// The progress of a task or of its dry run.
struct JobReport {
    std::uint64_t task = 0;
    JobTaskState state = JobTaskState::kRunning;
    std::string text = {};
    Errc code = Errc::kInvalid;  // of kFailed
    TextPosition position = {};  // in the SQL
    JobChangePlan plan = {};     // of kFailed: only `isPartial`, if confirming that would help

    static JobReport failure(std::uint64_t task, const Error& error)
    {
        return {task, JobTaskState::kFailed, error.withoutPosition().message, error.code,
                error.position};
    }
    Error error() const
    {
        Error plain{code, text};
        if (position.line == 0) return plain;
        return plain.withPosition(position, "line " + std::to_string(position.line) + ": ");
    }
};

struct JobVersion {
    std::uint32_t number = 0;
    WallMillis createdMs = 0;
    std::string actor = {};
    std::string summary = {};
    std::uint32_t partitions = 0;
    std::string sql = {};  // empty: the job is defined by flags
};
using JobVersions = std::vector<JobVersion>;  // oldest first

// The command that carries out the plan of its dry run.
inline ManageJobCommand withPlan(ManageJobCommand command, const JobChangePlan& plan)
{
    ++command.task;
    command.method = static_cast<std::uint32_t>(plan.method);
    command.reprocess = plan.discards;
    command.acceptPartial = plan.isPartial;
    return command;
}

constexpr bool createsVersion(JobAction action) { return action <= JobAction::kRescale; }

inline auto fieldsOf(JobReport& v)
{
    return std::tie(v.task, v.state, v.text, v.code, v.position.line, v.position.column,
                    v.plan.method, v.plan.discards, v.plan.isPartial, v.plan.notes);
}
inline auto fieldsOf(JobVersion& v)
{
    return std::tie(v.number, v.createdMs, v.actor, v.summary, v.partitions, v.sql);
}

}  // namespace foreshard
