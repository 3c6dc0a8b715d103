#pragma once
// A file of SQLite for a SqlStore: in WAL mode, so that readers hold nothing up, and synced with
// every commit.
#include "engine/connectors/sink/sql_store.h"

namespace foreshard {

// Opens nothing yet.
std::unique_ptr<SqlConnection> sqliteConnection(const std::string& path);

}  // namespace foreshard
