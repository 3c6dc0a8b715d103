#pragma once
// What the SQL editor asks of the engine; see ui::JobService. Calls block, and change neither
// sources nor sinks. Any thread.
#include "ui/start/job_service.h"

namespace foreshard {

ui::SqlTrial trySqlJob(const std::string& text, bool readsServers);
Result<std::string> tableStatementsOf(const std::string& path, bool withQuery);
// The text's own names come first.
QStringList sqlCompletionsOf(const std::string& text);

}  // namespace foreshard
