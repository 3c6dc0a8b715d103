#pragma once
// How far a partition has read its sources. Calls block.
#include "engine/server/host/run_options.h"
#include "engine/server/machine/machine_folder.h"

namespace foreshard {

struct LoggedPosition {
    StreamSchema schema;
    SourcePosition position;

    static Result<LoggedPosition> ofDirectory(const std::string& path);
    // From the broker, so the partition need not run.
    static Result<LoggedPosition> ofPartition(const MachineFolder& folder, const Roster& roster,
                                              const RunWords& words, std::uint32_t partition);
};

}  // namespace foreshard
