#pragma once
// ComparedTable reads one postgres-cdc table of a stored job from the job's state and from its
// database. It changes neither. Calls block.
#include "engine/connectors/postgres/table_address.h"
#include "engine/query/pipeline/operators/table_digest.h"
#include "engine/server/sql/database_positions.h"

namespace foreshard {

class ComparedTable {
public:
    // `url`, unless it is empty, replaces the stored address, which has no password. kInvalid: the
    // job in `data` has no such table.
    static Result<std::vector<ComparedTable>> allOf(const std::string& data,
                                                    const std::string& url);

    const sql::SourceTable& table() const { return plan_.sources[at_.table]; }
    std::string recopyCommand() const;

    // See ComparedSides.
    Result<sql::TableDigest> readDatabase() const;
    Result<sql::TableDigest> readJob() const;
    Result<bool> awaitJob() const;

private:
    Status setAddress(const std::string& url);
    Status addPartition(const std::string& folder, sql::TableDigest& digest) const;

    std::string data_;
    StreamSchema schema_;
    sql::Plan plan_;
    DatabasePosition at_;
    std::string uri_;
    PostgresSettings server_;
};

}  // namespace foreshard
