#include "engine/server/partition/job_slots.h"

#include "engine/connectors/format/database_changes.h"
#include "engine/connectors/postgres/replication_slots.h"
#include "engine/server/host/pipeline_options.h"
#include "engine/server/machine/blocking_calls.h"

namespace foreshard {

std::vector<cdc::TableAddress> databaseTablesOf(const RunWords& words)
{
    std::vector<cdc::TableAddress> tables;
    const Result<std::vector<std::string>> uris = sourceUrisOf(words);
    if (!uris.ok()) return tables;
    for (const std::string& uri : *uris) {
        if (!uri.starts_with(kDatabaseLogPrefix)) continue;
        if (auto table = cdc::TableAddress::parse(uri); table.ok()) tables.push_back(*table);
    }
    return tables;
}

Status dropSlotWithLogin(const LeftSlot& slot, std::initializer_list<const RunWords*> jobs)
{
    FS_TRY(const cdc::TableAddress stored, cdc::TableAddress::parse(slot.source));
    PostgresSettings server = stored.server;
    for (const RunWords* const words : jobs)
        for (const cdc::TableAddress& table : databaseTablesOf(*words))
            if (publicConninfo(table.server) == publicConninfo(stored.server))
                server = table.server;
    cdc::Session session;
    FS_TRY_STATUS(session.open(server));
    // Its worker may still be ending.
    return repeatWhile({Errc::kBusy}, [&] { return cdc::dropSlot(session, slot.name); });
}

}  // namespace foreshard
