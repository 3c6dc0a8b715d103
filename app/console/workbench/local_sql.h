#pragma once
// The workbench's catalog and queries, on this computer.
#include "ui/workbench/sql_service.h"

namespace foreshard {

// `root` gets the folder catalog.
std::shared_ptr<const ui::SqlService> makeSqlService(const QString& root);

}  // namespace foreshard
