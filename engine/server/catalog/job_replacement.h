#pragma once
// Asks the change planner how a view or sink gets its job (docs/internals/changes.md).
#include "engine/server/catalog/statement_scope.h"

namespace foreshard::catalog {

// Fills in the object's job. `replaced` may be null. If the job continues with its state, the
// object takes the id of `replaced`.
Status planJobChange(const StatementScope& scope, const CatalogObject* replaced,
                     CatalogObject& object);

}  // namespace foreshard::catalog
