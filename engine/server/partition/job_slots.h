#pragma once
// The replication slots that a cluster's job has in PostgreSQL. Calls block.
#include "engine/connectors/postgres/table_address.h"
#include "engine/server/host/run_options.h"
#include "engine/server/sql/database_positions.h"

namespace foreshard {

// The only one that reads databases.
inline constexpr std::uint32_t kDatabasePartition = 0;

// Empty also if the job is invalid.
std::vector<cdc::TableAddress> databaseTablesOf(const RunWords& words);

// A stored address has no password, so the last of the jobs that reads that server supplies it.
Status dropSlotWithLogin(const LeftSlot& slot, std::initializer_list<const RunWords*> jobs);

}  // namespace foreshard
