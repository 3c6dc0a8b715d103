#pragma once
// Decides from the catalog whether the stream has had every change of a table since its snapshot.
// docs/internals/postgres-source.md explains the rules. Pure.
#include "engine/connectors/postgres/database_table.h"

namespace foreshard::cdc {

// REQUIRES, of both: DatabaseTable::use() has succeeded.
TableCopy copyOf(const DatabaseTable& table, Lsn lsn);
// Brings `copy` up to date. kStale: rows may have changed without a message, so its LSN is now 0.
Status revalidate(const DatabaseTable& table, TableCopy& copy);

}  // namespace foreshard::cdc
