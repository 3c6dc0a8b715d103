#pragma once
// The directory of an edge in an undivided cluster is also that of the job. It is current on the
// edge that has run the job last; the others have the partition log. All calls block.
#include "engine/server/machine/machine_setup.h"
#include "engine/server/partition/partition_copies.h"

namespace foreshard {

// At the start of the machine, which has locked the directory.
Status bindEdgeFolder(const MachineFolder& folder, const Roster& roster, RunWords words);

// The directory, or a temporary copy from the broker if that has more. While the broker is
// unreachable, the directory, with a warning.
PartitionCopy currentJobFolder(const MachineFolder& folder, const Membership& here,
                               const RunWords& words, Reading reading, const LogSink& log);
// For a command that changes a stopped machine's job: gives the directory all that the broker has.
Status refreshEdgeFolder(const MachineFolder& folder, const Membership& here, const RunWords& words,
                         const LogSink& log);

}  // namespace foreshard
