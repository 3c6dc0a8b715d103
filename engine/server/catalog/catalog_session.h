#pragma once
// The ChangeSession of a partitioned cluster.
#include "engine/server/catalog/cluster_catalog.h"

namespace foreshard::catalog {

// Borrows the first three.
std::unique_ptr<pg::ChangeSession> makeCatalogSession(ClusterCatalog& cluster, ViewStore& deployed,
                                                      pg::QueryMemory& memory,
                                                      const std::string& operatorName);

}  // namespace foreshard::catalog
