#pragma once
// What a job of the catalog needs from the cluster's servers before it starts and after it is
// dropped. Calls block.
#include "engine/server/catalog/job_definition.h"
#include "engine/server/machine/machine_setup.h"

namespace foreshard {

// See ClusterCatalog::Host::prepare.
Result<std::vector<std::string>> prepareCatalogJob(const MachineOptions& machine,
                                                   catalog::JobDefinition definition,
                                                   CatalogJob& job);
// Replaces the job's tuning flags by those of the definition.
Status retuneCatalogJob(const MachineOptions& machine, const catalog::JobDefinition& definition,
                        CatalogJob& job);
// See JobSet::Options::describe. Does not block.
void describeCatalogJob(const MachineOptions& machine, CatalogObject& object);

// Deletes the streams, checkpoints and replication slots. May be repeated.
Status deleteDroppedStorage(const MachineOptions& machine, const DroppedStorage& storage);

}  // namespace foreshard
