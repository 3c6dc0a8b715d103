#pragma once
// How queries, commands and the status word an output that is in error.
#include "engine/common/base/result.h"
#include "engine/common/model/status/stage_snapshot.h"

namespace foreshard {

inline constexpr char kOutputErrorAdvice[] =
    "correct or delete the row (that of a file with `foreshard retry`), or continue without it "
    "with `foreshard set-aside`";

inline std::string outputErrorText(const std::string& subject, const std::string& failure,
                                   std::uint64_t failedRows)
{
    const std::string count =
        failedRows > 1 ? " because of " + std::to_string(failedRows) + " rows, such as" : "";
    return subject + " is in error" + count + ": " + failure;
}

// REQUIRES: stage.isInError().
inline std::string outputErrorText(const StageSnapshot& stage)
{
    return outputErrorText((stage.materialized ? "view " : "sink ") + stage.output,
                           stage.figures.failure, stage.figures.failedRows);
}

// Null if all outputs are right.
inline const StageSnapshot* firstOutputInError(std::span<const StageSnapshot> stages)
{
    const auto found = std::ranges::find_if(stages, &StageSnapshot::isInError);
    return found == stages.end() ? nullptr : &*found;
}

// For a job that is about to replace another one, whose rows the sinks would lose meanwhile.
inline Status checkNoSinkInError(std::span<const StageSnapshot> stages)
{
    for (const StageSnapshot& stage : stages)
        if (stage.isInError() && !stage.materialized)
            return Error{Errc::kInvalid, "in the new job, " + outputErrorText(stage)}.withAdvice(
                "correct the job, or begin it with SET on_error = 'skip'");
    return {};
}

}  // namespace foreshard
