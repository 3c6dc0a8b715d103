#pragma once
// The part of a backup that has the cluster's catalog and pushed rows (FORMAT.md). Calls block.
#include "engine/cluster/jobs/job_catalog.h"
#include "engine/server/machine/machine_folder.h"

namespace foreshard {

inline constexpr char kCatalogScript[] = "catalog.sql";
inline constexpr char kSinksScript[] = "sinks.sql";

// From the control log of a control machine, which may be running or stopped.
Result<JobCatalog> storedCatalog(const MachineFolder& folder);
// The folder that the job with this name has on the machine; without a name, the machine's own.
Result<MachineFolder> folderOfJob(const MachineFolder& machine, const std::string& name);
// Writes the scripts into an existing folder. A failure leaves none.
Status backUpCatalog(const JobCatalog& catalog, const Roster& roster, const std::string& folder);

}  // namespace foreshard
