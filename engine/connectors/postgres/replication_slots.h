#pragma once
// The replication slots of a database.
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

// Asks the job of a slot to copy its tables again, now or at its next start. The request is a
// physical slot that retains no WAL, because every reader has the privilege to create one.
Status requestCopy(Session& session, const std::string& slot);
Result<bool> isCopyRequested(Session& session, const std::string& slot);
Status removeCopyRequest(Session& session, const std::string& slot);

// `foreshard pg-slots VERB` with its arguments, for a message. Has no password.
std::string slotCommand(const std::string& verb, const PostgresSettings& server,
                        const std::string& slot);

}  // namespace foreshard::cdc
