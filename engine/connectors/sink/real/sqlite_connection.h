#pragma once
// A file of SQLite for a SqlStore: in WAL mode, so that readers hold nothing up, and synced with
// every commit.
#include "engine/connectors/sink/sql_store.h"

namespace foreshard {

enum class SqliteAccess : std::uint8_t {
    kWrite,
    kRead  // neither creates the file nor changes its journal mode
};

// Opens nothing yet.
std::unique_ptr<SqlConnection> sqliteConnection(const std::string& path,
                                                SqliteAccess access = SqliteAccess::kWrite);

}  // namespace foreshard
