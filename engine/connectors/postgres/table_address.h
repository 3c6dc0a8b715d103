#pragma once
// The address of a source table: postgres-cdc:CONNINFO?table=NAME&OPTION=VALUE. Opens nothing.
#include "engine/connectors/postgres/database_table.h"
#include "engine/connectors/sink/real/postgres_connection.h"

namespace foreshard::cdc {

// These apply to all tables of a database, and may be set on any of them.
struct StreamOptions {
    // kInvalid: the two contradict each other.
    Status add(const StreamOptions& other);

    std::string slot = {};
    std::string publication = {};
    std::string onLoss = {};
};

struct TableAddress {
    // kInvalid, without quoting `uri`.
    static Result<TableAddress> parse(const std::string& uri);
    // Has no secrets, and no option that may change between runs.
    std::string publicName() const;
    // Equal for the tables that share a stream.
    std::string database() const;

    PostgresSettings server = {};
    std::string table = {};
    StreamOptions options = {};
    TableUse use = {};
    bool isPreview = false;  // only the present rows are read, without a slot
    bool hasClock = false;   // heartbeats tell the time up to which the table is complete
};

// The source does not know the query plan, so these travel in the address that it is opened with.
std::string withTableUse(std::string uri, const TableUse& use);
std::string withClock(std::string uri);
std::string asPreview(std::string uri);

// From a CONNINFO or a URL, which may have parameters.
Result<PostgresSettings> serverOfUrl(const std::string& url);

}  // namespace foreshard::cdc
