#pragma once
// The tables that the server fills itself: the engine's status, and those of pg_catalog.
#include "engine/server/pgwire/relations.h"
#include "engine/server/pgwire/settings.h"
#include "engine/server/views/view_store.h"

namespace foreshard::pg {

// Those of the status, by their flat names.
const std::vector<sql::Output>& systemTables();
// No rows for an unknown table.
Result<sql::RowPages> readSystemTable(const sql::Output& table, const Catalog& catalog,
                                      ViewStore& store, const Settings& settings,
                                      const MayWait& mayWait);

// Parses each value by its column's type. An empty text is NULL, unless the column is a text.
using TextRows = std::vector<std::vector<std::string>>;
sql::RowPages pagesOfTexts(const sql::Fields& columns, const TextRows& rows);

}  // namespace foreshard::pg
