#pragma once
// A PostgreSQL server for a SqlStore, through libpq.
#include "engine/connectors/sink/sql_store.h"

#include <map>

struct pg_conn;  // NOLINT(readability-identifier-naming): libpq's PGconn

namespace foreshard {

// By libpq's keywords; may hold a password.
using PostgresSettings = std::map<std::string, std::string>;

// `conninfo`: "host=... dbname=...", or a URL with or without its scheme. `query`: more settings,
// as behind the ? of a URL. kInvalid quotes neither.
Result<PostgresSettings> parsePostgres(const std::string& conninfo, const std::string& query);
// Those that say which database it is, as a CONNINFO: fit to be shown and stored.
std::string publicConninfo(const PostgresSettings& settings);

// Blocks. kUnavailable: the server is down, starting or full; kInvalid: the login is refused.
Result<std::shared_ptr<pg_conn>> logInToPostgres(PostgresSettings settings);

// Opens nothing yet.
std::unique_ptr<SqlConnection> postgresConnection(PostgresSettings settings);

}  // namespace foreshard
