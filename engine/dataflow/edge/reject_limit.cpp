#include "engine/dataflow/edge/reject_limit.h"

#include "engine/dataflow/edge/stages/stage_driver.h"

namespace foreshard {

std::string rejectProblemOf(const EdgeOptions& options, const SourceNotes& notes,
                            StageDriver* stages)
{
    const RowLimit& limit = options.rejectLimit;
    if (!limit.given()) return {};
    const SourceSnapshot& source = notes.report();
    std::uint64_t rejected = source.recordsRejected;
    std::uint64_t rows = rejected + source.recordsIn + source.recordsFiltered;
    if (stages != nullptr && !stages->progress().tables.empty()) {
        rejected = rows = 0;
        for (const TableCounts& table : stages->progress().tables) {
            rejected += table.rejected;
            rows += table.accepted + table.filtered + table.rejected;
        }
    }
    if (!limit.isPassedSoFar(rejected, rows)) return {};
    return "the job has stopped reading: " + std::to_string(rejected) + " of "
           + std::to_string(rows) + " rows were rejected, more than max-rejects " + limit.text
           + ": see the reasons with `foreshard rejects`, and raise the limit";
}

void reportRejectProblem(std::string problem, SourceSnapshot& source)
{
    if (problem.empty()) return;
    source.problemCode = ProblemCode::kTooManyRejects;
    source.problem = std::move(problem);
}

}  // namespace foreshard
