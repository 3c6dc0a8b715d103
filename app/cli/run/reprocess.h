#pragma once
// Changes the job of a data directory; with `run --reprocess`, the new state is built from the
// buffer boxes. Runs before the engine starts, and blocks.
#include "app/cli/run/dry_run_json.h"
#include "app/cli/run/source_verdict.h"
#include "engine/server/host/run_options.h"

#include <string>

namespace CLI {  // NOLINT(readability-identifier-naming)
class App;
}

namespace foreshard {

struct ReprocessWords {
    bool reprocess = false;
    bool fromNow = false;
    bool dryRun = false;
    bool json = false;  // of a dry run
    bool prepare = false;
    bool acceptPartial = false;  // although retention has deleted records
};

void addChangeOptions(CLI::App& command, ReprocessWords& words);

// For --dry-run: what a run with these options needs. Changes nothing.
Result<DryRunOutcome> describeJobChange(const RunWords& words, const EngineHostOptions& options,
                                        const ReprocessWords& asked);

// Does nothing where the directory is new, and leaves refusals of a changed job to the engine. The
// old job stays if a reprocessed one exceeds `rejects`.
Status applyJobChange(const RunWords& words, EngineHostOptions options, const ReprocessWords& asked,
                      RejectLimit rejects);

}  // namespace foreshard
