#pragma once
// What `cluster settings` checks and prepares in a partitioned cluster. Calls block.
#include "engine/server/host/run_options.h"
#include "engine/server/machine/machine_folder.h"

namespace foreshard {

// Returns one sentence for each change of a sink, of lateness or of keep. Connects to added sinks,
// and changes nothing. Fails if the change needs reprocessing, or if a sink cannot be added.
// `before`: the settings in effect.
Result<std::vector<std::string>> checkSettingsChange(const MachineFolder& folder,
                                                     const Membership& here, const RunWords& before,
                                                     const EngineHostOptions& now);

// Before such a change, tells each partition's repository what the job is so far.
Status recordJobBeforeChange(const Roster& roster, const RunWords& before);

}  // namespace foreshard
