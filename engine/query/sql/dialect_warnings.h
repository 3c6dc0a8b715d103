#pragma once
// Warns where a division or a time zone of the default dialect gives another value than PostgreSQL.
#include "engine/query/sql/catalog.h"

namespace foreshard::sql::planner {

// For DataType::differsInPostgres of the result of a function or an aggregate.
bool resultDiffersInPostgres(const std::string& name, const Scalars& arguments);

void warnAboutCall(const Catalog& catalog, TextPosition at, const std::string& name,
                   const Scalars& arguments);
void warnAboutCast(const Catalog& catalog, TextPosition at, const Scalar& value, DataType type);
// Only if the zone is written as an offset.
void warnAboutZone(const Catalog& catalog, TextPosition at, const std::string& zone);

}  // namespace foreshard::sql::planner
