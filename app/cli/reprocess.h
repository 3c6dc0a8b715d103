#pragma once
// `run --reprocess`: changes the job of a data directory, and builds its state from the buffer
// boxes. Runs before the engine starts, and blocks.
#include "app/cli/source_verdict.h"
#include "app/host/run_options.h"

#include <string>

namespace foreshard {

struct ReprocessWords {
    bool reprocess = false;
    bool dryRun = false;
    bool acceptPartial = false;  // although retention has deleted records
};

// For --dry-run: a line that says what a run with these options needs. Changes nothing.
Result<std::string> describeJobChange(const EngineHostOptions& options, bool reprocess);

// Does nothing where the directory is new. The old job stays if the new one exceeds `rejects`.
Status reprocessJob(const RunWords& words, const EngineHostOptions& options, bool acceptPartial,
                    RejectLimit rejects);

}  // namespace foreshard
