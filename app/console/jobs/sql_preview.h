#pragma once
// Runs a SQL job in memory on the first 1,000 rows of each table, with the engine's own sources and
// operators. It stops earlier if the results grow large. Blocks for seconds; any thread.
#include "app/sql/sql_job.h"
#include "ui/start/sql_trial.h"

namespace foreshard {

// Adds the outputs and the counts to `trial`.
Status previewSqlJob(SqlJob job, ui::SqlTrial& trial);

}  // namespace foreshard
