#pragma once
// Keeps two sinks of the catalog from writing to one place, also before either has written.
#include "engine/cluster/jobs/job_catalog.h"

namespace foreshard::catalog {

// kInvalid: a sink other than `replaced` has the file or table of `sink`. Resolves symbolic links.
Status checkOwnDestination(const JobCatalog& catalog, const CatalogObject& sink, ObjectId replaced);

}  // namespace foreshard::catalog
