#pragma once
// Runs the workbench's statements on the catalog of a cluster.
#include "ui/bridge/commands/change_gate.h"
#include "ui/workbench/sql_service.h"

namespace foreshard::ui {

// Nothing if the statements only read.
std::optional<Change> changeOfStatements(const QString& sql);
// The statements run once, from the first call of the query on.
PreparedQuery statementsOnCluster(const QString& sql, const AskEngine& cluster);

}  // namespace foreshard::ui
