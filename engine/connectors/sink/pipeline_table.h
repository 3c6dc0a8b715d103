#pragma once
// The database table for one output of a pipeline, and the statements that apply its changes. The
// changes of a key must arrive in order. FORMAT.md shows the table. Pure.
#include "engine/connectors/sink/sql_tables.h"

namespace foreshard {

// `log`: the table lists the changes instead of applying them.
SqlTable pipelineTable(const OperatorLayout& rows, const std::string& name, bool log);
// These three implement the methods of SqlTables for such a table.
void keepNetChanges(std::vector<RowChange>& changes, const SqlTable& table);
std::vector<SqlStatement> pipelineStatements(const SqlTable& table,
                                             std::span<const RowChange> changes,
                                             const SqlDialect& dialect);
// Without the shortening of a key.
SqlValue pipelineValue(const SqlTable::Column& column, const Cell& cell);
// Whether the cell is a decimal that must not become a REAL of SQLite, which has 15 digits.
bool exceedsReal(const SqlTable::Column& column, const Cell& cell);
std::vector<SqlValue> pipelineValues(const SqlTable& table, const RowChange& change);

}  // namespace foreshard
