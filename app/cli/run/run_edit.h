#pragma once
// Edits the SQL job of a data directory before its engine starts (docs/internals/edits.md). Blocks.
#include "app/cli/run/reprocess.h"
#include "engine/job/change/change_plan.h"

namespace foreshard {

// ChangeFacts::examine for a plan with an edit. Checks the new tables and the sinks.
Status examineEdit(Disk& disk, const RunWords& words, const EngineHostOptions& options,
                   ChangePlan& plan);

// Builds the edited job and switches to it. Only the sinks that continue stay bound.
// REQUIRES: the directory is locked.
Status switchToEdit(Disk& disk, const ChangePlan& plan, const EngineHostOptions& options,
                    RejectLimit& rejects);

// Runs the job of `data` with the sinks that are bound, and without reading its sources, until all
// stages have applied their frames. REQUIRES: the directory is not locked.
Status applyBacklog(Disk& disk, EngineHostOptions options, const DataDirectory& data);

// kIo: the job rejects too many of the stored rows.
Status checkReprocessedRows(const SourceSnapshot& source, RejectLimit& rejects);

}  // namespace foreshard
