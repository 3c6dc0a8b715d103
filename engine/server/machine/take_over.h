#pragma once
// Turns the data directory of a stopped `foreshard run` into the first machine of a cluster
// (engine/cluster/membership/FORMAT.md). Writing the membership list commits the take-over. Until
// then `run` can still use the directory, and the take-over can be repeated. All calls block.
#include "engine/common/base/log.h"
#include "engine/server/machine/machine_folder.h"

namespace foreshard {

class DataDirectory;
class Disk;
class PosixDisk;
struct EngineHostOptions;

// The directory has a job and does not belong to a cluster.
bool holdsRun(const MachineFolder& folder);

// kInvalid: the backup has another query or source.
Status checkSameSource(const DataDirectory& saved, const EngineHostOptions& engine);

// A cluster continues the first member's copy of the control log. kInvalid: that copy is outdated.
Status checkFirstMember(Disk& disk, const DataDirectory& data);

// Returns the stored membership list, with which `serve` converts the job to one partition.
// kInvalid: the directory has another job, and is unchanged.
Result<Roster> takeOverRun(const MachineFolder& folder, const EngineHostOptions& engine,
                           Roster blank, Machine first, const LogSink& log);

// Gives partition 0 the stored job of the directory that the cluster has taken over.
Status inheritJob(Disk& disk, const DataDirectory& data, const Roster& roster);

// See seedEtcd().
Result<bool> copyLogToEtcd(const MachineFolder& folder, const Roster& roster);

}  // namespace foreshard
