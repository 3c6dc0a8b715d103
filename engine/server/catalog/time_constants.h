#pragma once
// Makes the constants of a stored definition mean the same in every time zone.
#include "engine/common/model/job/time_zone.h"
#include "engine/server/catalog/statement_text.h"

#include <functional>

namespace foreshard::catalog {

// As PostgreSQL does, this adds the offset to each string that is read as an instant in `zone`.
// `isValid` says whether the planner accepts a variant of the definition.
Tokens withBoundTimes(Tokens definition, const TimeZone& zone,
                      const std::function<bool(const Tokens&)>& isValid);

}  // namespace foreshard::catalog
