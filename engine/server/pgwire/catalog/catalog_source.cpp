#include "engine/server/pgwire/catalog/catalog_source.h"

#include "engine/server/pgwire/change_session.h"

#include <utility>

namespace foreshard::pg {

Result<SharedCatalog> CatalogSource::current(const MayWait& mayWait)
{
    if (changes_ != nullptr) return changes_->catalog(mayWait);
    FS_TRY(const ViewList views, store_.views(mayWait));
    if (std::exchange(views_, views) != views)
        catalog_ = std::make_shared<const Catalog>(catalogOfViews(*views));
    return catalog_;
}

}  // namespace foreshard::pg
