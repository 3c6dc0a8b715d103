#pragma once
// Keeps two sinks of a cluster from writing to one place, also before either has written.
#include "engine/cluster/jobs/job_catalog.h"
#include "engine/connectors/sink/sink_uri.h"

namespace foreshard::catalog {

// kInvalid: a sink other than `replaced` has the file or table of `sink`. Resolves symbolic links.
Status checkOwnDestination(const JobCatalog& catalog, const CatalogObject& sink, ObjectId replaced);
// The same for a sink of the deployed job.
Status checkOwnDestination(const JobCatalog& catalog, const SinkUri& sink);

}  // namespace foreshard::catalog
