#pragma once
// The publication through which a job reads its tables.
#include "engine/connectors/postgres/database_table.h"
#include "engine/connectors/postgres/session.h"

namespace foreshard::cdc {

enum class PublicationOwner : std::uint8_t {
    kNobody,
    kJob,
    kUser
};
Result<PublicationOwner> ownerOfPublication(Session& session, const std::string& name);

// Whether a job's publication includes stored generated columns.
bool sendsStoredColumns(const Session& session);

// Creates the job's publication, or sets its tables. REQUIRES: no user owns the publication.
Status publishTables(Session& session, const std::string& name,
                     const std::vector<DatabaseTable>& tables);
// Removes the table from the job's publication, so that PostgreSQL accepts its updates again.
Status withdrawTable(Session& session, const std::string& name, const DatabaseTable& table);
// kInvalid: the publication omits changes of the table.
Status checkPublished(Session& session, const std::string& name, const DatabaseTable& table);

}  // namespace foreshard::cdc
