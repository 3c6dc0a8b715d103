#pragma once
// What the SQL compiler knows of tables that are read from a database's log. Their records are
// Debezium events (engine/connectors/postgres/FORMAT.md). Pure.
#include "engine/common/base/bytes.h"

#include <map>
#include <string>

namespace foreshard {

inline constexpr BytesView kDatabaseLogPrefix = "postgres-cdc:";
// The placeholder of an unchanged value. No text in PostgreSQL can contain a NUL.
inline constexpr BytesView kUnchangedValue("\0unchanged", 10);
// The table option under which a plan stores the columns that it took from the catalog.
inline constexpr char kCatalogColumnsOption[] = "$columns";
// Likewise for the names of declared columns, each followed by a line feed.
inline constexpr char kDeclaredColumnsOption[] = "$declared";

inline bool readsDatabaseLog(const std::map<std::string, std::string>& options)
{
    const auto found = options.find(options.contains("uri") ? "uri" : "connector");
    return found != options.end() && (found->second + ':').starts_with(kDatabaseLogPrefix);
}

}  // namespace foreshard
