#pragma once
// What the workbench says about queries and generated tables. Pure.
#include "ui/workbench/sql_service.h"

namespace foreshard::ui {

// How much input the result covers, and how much of the result is shown.
QString coverageText(const QueryRows& rows, const QueryRows::Output& shown);
// One line for each kind of row or value that is missing from the result.
QStringList lossTexts(const QueryRows& rows);
// Why the table has its watermark, and what to check.
QString declarationText(const DeclaredTable& table, TableRole role, WallMillis nowMs);

}  // namespace foreshard::ui
