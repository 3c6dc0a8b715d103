#pragma once
// Reads the definitions of tables from PostgreSQL's catalog.
#include "engine/connectors/postgres/database_table.h"
#include "engine/connectors/postgres/session.h"

namespace foreshard::cdc {

// The tables and views that the user may read or write, as SQL names.
Result<std::vector<std::string>> listTables(Session& session);
// Only the columns, also of a view or of a table whose changes cannot be read.
Result<DatabaseTable> describeColumns(Session& session, const std::string& name);

struct TableLookup {
    std::string name;  // may begin with ONLY
    std::string publication = {};
    bool ownsPublication = true;
    std::uint32_t oid = 0;                // of the table, if none has the name
    std::uint32_t knownOid = UINT32_MAX;  // see TableCopy
};
// Checks nothing. The description is consistent only within a REPEATABLE READ transaction.
Result<DatabaseTable> readTable(Session& session, const TableLookup& lookup);
// kInvalid: there is no such table, or its changes cannot be published.
Result<DatabaseTable> describeTable(Session& session, const std::string& name);
// The same on a new connection, for the address of a source. Also checks the server.
Result<DatabaseTable> describeTableAt(const std::string& uri);
// The size of that table with all its partitions, without indexes.
Result<std::uint64_t> bytesOfTableAt(const std::string& uri);
// kInvalid: the server cannot stream changes.
Status checkServer(Session& session);

// The table after FROM, without tables that inherit from it.
std::string rowsOfTable(const DatabaseTable& table);

}  // namespace foreshard::cdc
