#pragma once
// Runs a SQL job in memory, with the engine's own sources and operators, and writes to no sink.
// Brokers are followed. Files are read again when they change. Opens nothing before its first call.
#include "engine/server/sql/sql_job.h"
#include "ui/workbench/sql_service.h"

namespace foreshard {

ui::LiveQuery makeTableQuery(SqlJob job);

}  // namespace foreshard
