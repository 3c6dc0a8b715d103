#include "engine/server/pgwire/catalog_source.h"

#include <utility>

namespace foreshard::pg {

Result<SharedCatalog> CatalogSource::current(const MayWait& mayWait)
{
    FS_TRY(const ViewList views, store_.views(mayWait));
    if (std::exchange(views_, views) != views)
        catalog_ = std::make_shared<const Catalog>(catalogOfViews(*views));
    return catalog_;
}

}  // namespace foreshard::pg
