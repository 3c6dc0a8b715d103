#pragma once
// CatalogSource is the one place from which a connection gets the current Catalog.
#include "engine/server/pgwire/relations.h"
#include "engine/server/views/view_store.h"

namespace foreshard::pg {

using SharedCatalog = std::shared_ptr<const Catalog>;

class CatalogSource {
public:
    explicit CatalogSource(ViewStore& store) : store_(store) {}

    // The pointer stays the same until the catalog changes. Waits for the job.
    Result<SharedCatalog> current(const MayWait& mayWait);

private:
    ViewStore& store_;
    ViewList views_;
    SharedCatalog catalog_;
};

}  // namespace foreshard::pg
