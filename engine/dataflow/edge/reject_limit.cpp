#include "engine/dataflow/edge/reject_limit.h"

#include "engine/dataflow/edge/stages/stage_driver.h"

namespace foreshard {

RejectCount::RejectCount(const EdgeOptions& options, const SourceNotes& notes, StageDriver* stages)
    : limit(options.rejectLimit)
{
    if (!limit.given()) return;
    if (stages == nullptr || stages->progress().tables.empty()) {
        const SourceSnapshot& source = notes.report();
        rejected = source.recordsRejected;
        rows = rejected + source.recordsIn + source.recordsFiltered;
        return;
    }
    for (const TableCounts& table : stages->progress().tables) {
        rejected += table.rejected;
        rows += table.accepted + table.filtered + table.rejected;
    }
}

void RejectCount::report(SourceSnapshot& source) const
{
    if (!isOverLimit()) return;
    source.problemCode = ProblemCode::kTooManyRejects;
    source.problem = "the job has stopped reading: " + std::to_string(rejected) + " of "
                     + std::to_string(rows) + " rows were rejected, more than max-rejects "
                     + limit.text
                     + ": see the reasons with `foreshard rejects`, and raise the limit";
}

}  // namespace foreshard
