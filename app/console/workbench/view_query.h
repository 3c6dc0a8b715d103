#pragma once
// Runs a SELECT in the console, over the rows that a running job or cluster sends of its views.
// The operators of a flag-defined job count as views. Blocks; any thread.
#include "ui/workbench/sql_service.h"

namespace foreshard {

Result<std::vector<std::string>> viewsOfJob(const ui::AskEngine& job);
Result<ui::PreparedQuery> prepareViewQuery(const std::string& select, const ui::AskEngine& job);

}  // namespace foreshard
