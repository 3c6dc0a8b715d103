#pragma once
// The steps that turn the stored job of an undivided cluster into one partition (FORMAT.md). Each
// may be repeated. The functions with a directory or a URI block.
#include "engine/server/conversion/replica_import.h"
#include "engine/server/host/run_options.h"
#include "engine/server/machine/machine_folder.h"

namespace foreshard {

// Moves the job's files from an edge's data directory into `partition`, its directory of partition
// 0. Does nothing on any other machine. REQUIRES: the machine's control log is closed.
Status moveUndividedJob(const MachineFolder& folder, const DataDirectory& partition);

// Copies the checkpoints to the repository of partition 0, and leaves the originals.
Status copyUndividedCheckpoints(const Roster& roster);

// The job's control log in the directory; empty if the job has never run there.
Result<Bytes> readJobControl(const DataDirectory& data);

// Fills the partition log in the roster's broker. `input` needs no cluster and no files.
Status importUndividedInput(const Roster& roster, ReplicaImport input);

// The roster that commits the conversion, with the same version. `words`: of its settings.
Roster withOnePartition(Roster undivided, const RunWords& words);

}  // namespace foreshard
