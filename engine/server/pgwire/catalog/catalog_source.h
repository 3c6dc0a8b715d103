#pragma once
// CatalogSource is the one place from which a connection gets the current Catalog.
#include "engine/server/pgwire/relations.h"
#include "engine/server/views/view_store.h"

namespace foreshard::pg {

using SharedCatalog = std::shared_ptr<const Catalog>;

class ChangeSession;

class CatalogSource {
public:
    // `changes` may be null.
    explicit CatalogSource(ViewStore& store, ChangeSession* changes = nullptr)
        : store_(store), changes_(changes)
    {
    }

    // The pointer stays the same until the catalog changes. Waits for the job.
    Result<SharedCatalog> current(const MayWait& mayWait);

private:
    ViewStore& store_;
    ChangeSession* changes_;
    ViewList views_;
    SharedCatalog catalog_;
};

}  // namespace foreshard::pg
