#pragma once
// Writes psql scripts that create the objects of a catalog in another cluster. Calls block.
#include "engine/cluster/jobs/job_catalog.h"
#include "engine/server/tables/table_stream.h"

namespace foreshard::catalog {

// Whether the job may read the change log of a database, and so have replication slots.
bool capturesChanges(const CatalogJob& job);

using ScriptOutput = std::function<Status(BytesView)>;

// All objects except the sinks. Pushed tables have their rows as of one commit. The script sets all
// that its meaning depends on, and a secret takes its value from a psql variable.
// `replica` is Roster::replica.
Status writeCatalogScript(const JobCatalog& catalog, const std::string& replica,
                          const ScriptOutput& write);
// Empty if there is no sink. It is a separate script, because a new sink writes all rows again.
std::string sinksScript(const JobCatalog& catalog);

}  // namespace foreshard::catalog
