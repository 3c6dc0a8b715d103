#pragma once
// Connects the SQL compiler with the tables that are read from PostgreSQL's log.
#include "engine/common/base/result.h"
#include "engine/query/pipeline/plan.h"

namespace foreshard {

// See CompileOptions::describeTable. Asks the database, unless `stored` has the table.
Result<std::string> describeDatabaseTable(const std::string& name, const sql::Options& options,
                                          const sql::Plan* stored);
// Empty unless the table's columns are from a catalog.
std::string catalogColumnsOf(const sql::SourceTable& table);
// Tells the source at `uri` which columns the job depends on. Other sources' addresses stay.
std::string withUsedColumns(const std::string& uri, const sql::SourceTable& table);

// Whether the two plans differ only because the catalog has changed. The reader then copies the
// changed tables, which replaces all stored rows that do not fit the new types.
bool differsOnlyByCatalog(const sql::Plan& stored, const sql::Plan& wanted);

}  // namespace foreshard
