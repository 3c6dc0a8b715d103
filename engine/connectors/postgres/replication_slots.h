#pragma once
// The replication slots and publications of a database.
#include "engine/connectors/postgres/database_table.h"
#include "engine/connectors/postgres/session.h"

#include <optional>

namespace foreshard::cdc {

struct ReplicationSlot {
    std::string name;
    std::string reader = {};  // the server process that uses it; empty: none
    bool isLost = false;      // the server has removed WAL that it needs
    Lsn confirmed = 0;
    std::uint64_t retainedBytes = 0;
    std::string tables = {};  // of the publication with the same name
};

// Those of the session's database that use pgoutput.
Result<std::vector<ReplicationSlot>> listSlots(Session& session);
Result<std::optional<ReplicationSlot>> findSlot(Session& session, const std::string& name);
// Also drops the publication that Foreshard created for it. kNotFound; kBusy: it is in use.
Status dropSlot(Session& session, const std::string& name);

// Creates the publication, or sets its tables if Foreshard has created it.
Status publishTables(Session& session, const std::string& publication,
                     const std::vector<DatabaseTable>& tables);
// kInvalid: the publication omits changes of the table.
Status checkPublished(Session& session, const std::string& publication, const DatabaseTable& table);

}  // namespace foreshard::cdc
