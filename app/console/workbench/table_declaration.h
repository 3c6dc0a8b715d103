#pragma once
// Writes the CREATE TABLE statement for an item of the catalog: its columns, its event time, and a
// watermark that fits the data. Blocks; any thread.
#include "ui/workbench/sql_service.h"

namespace foreshard {

Result<ui::DeclaredTable> declareTable(const ui::WantedTable& request, const std::stop_token& stop);

}  // namespace foreshard
