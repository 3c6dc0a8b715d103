#pragma once
// The database table for one output of a pipeline, and the statements that apply its changes. The
// changes of a key must arrive in order. FORMAT.md shows the table. Pure.
#include "engine/connectors/sink/sql_tables.h"

namespace foreshard {

// `log`: the table lists the changes instead of applying them.
SqlTable pipelineTable(const OperatorLayout& rows, const std::string& name, bool log);
std::vector<std::string> pipelineTableCreation(const SqlTable& table, const SqlDialect& dialect);
// REQUIRES: the batches are sound.
std::vector<SqlStatement> pipelineTableChanges(const SqlTable& table,
                                               std::span<const OutputBatch> batches,
                                               const SqlDialect& dialect);

}  // namespace foreshard
