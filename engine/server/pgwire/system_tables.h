#pragma once
// The tables that the server fills itself: the engine's status, and the lists of relations, columns
// and types from which catalog.sql derives PostgreSQL's catalog.
#include "engine/server/pgwire/settings.h"
#include "engine/server/views/view_store.h"

namespace foreshard::pg {

// The status tables are listed both with and without "foreshard.".
const std::vector<sql::Output>& systemTables();
// No rows for an unknown table.
Result<sql::RowPages> readSystemTable(const sql::Output& table, ViewStore& store,
                                      const Settings& settings, const MayWait& mayWait);
// 0 if there is no such view or status table.
std::int64_t relationOid(const std::vector<sql::Output>& views, std::string name);

// Parses each value by its column's type. An empty text is NULL, unless the column is a text.
using TextRows = std::vector<std::vector<std::string>>;
sql::RowPages pagesOfTexts(const sql::Fields& columns, const TextRows& rows);

}  // namespace foreshard::pg
