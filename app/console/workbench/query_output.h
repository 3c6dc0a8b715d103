#pragma once
// Converts the results and errors of the SQL engine into what the workbench shows. Pure.
#include "engine/query/pipeline/row_batch.h"
#include "ui/workbench/sql_service.h"

namespace foreshard {

// At most QueryRows::kShownMax rows. `rows` may have further columns.
ui::QueryRows::Output shownOutput(const std::string& name, const sql::Fields& columns,
                                  const sql::RowBatch& rows, bool newestFirst);
ui::SqlProblem problemOfError(const Error& error);

}  // namespace foreshard
