#pragma once
// Adapts the table that a job wants to the one that the database has. Pure.
#include "engine/connectors/sink/table_catalog.h"
#include "engine/connectors/sink/table_record.h"

namespace foreshard {

// Whether the index has exactly the columns of the job's key.
bool coversKey(const CatalogIndex& index, const SqlTable& wanted);

// kInvalid: row-level security would ignore or refuse all statements of a kind that the job needs.
Status checkPolicies(const SqlTable& wanted, const CatalogTable& stored);

// Fills in the names, types and key of `stored`. kGap: the table or a column is missing.
Result<SqlTable> bindTable(SqlTable wanted, const CatalogTable& stored, const TableRecord& record);

// kGap, with the database's words as the cause.
Error tableChanged(const std::string& why);

}  // namespace foreshard
