#pragma once
// The options of an engine, for the command line, for cluster settings and for job files.
#include "engine/server/host/run_options.h"

#include <map>

namespace CLI {  // NOLINT(readability-identifier-naming)
class App;
}

namespace foreshard {

// The flags of `run` that say what the engine does; `words` outlives `command`.
void addEngineOptions(CLI::App& command, RunWords& words);
// Only --data and those that define the job.
void addJobOptions(CLI::App& command, RunWords& words);
void addWaitTargetOptions(CLI::App& command, AutoscaleWords& words);
// After the parse, all sources are in `moreSources`.
void takeFirstSource(RunWords& words);

// From now on whole numbers are digits and nothing else: the parser takes -1 for the greatest
// number there is, and 010 for 8. Of BYTES, units are taken as well: 64MB, 64MiB. For `app` and
// every command below it.
void takePlainNumbersOnly(CLI::App& app);

// Values by option name, without the dashes. A flag has the value "true" or "false".
using RunSettings = std::map<std::string, std::vector<std::string>>;

bool isEngineOption(const std::string& name);
// kInvalid names the option.
Result<RunWords> parseEngineOptions(const RunSettings& settings);

}  // namespace foreshard
