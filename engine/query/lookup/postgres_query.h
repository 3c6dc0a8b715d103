#pragma once
// Builds the statements of a PostgreSQL lookup from the server's catalog. Keys are cast to the
// types of their columns, so that the server's equality and indexes apply.
#include "engine/connectors/sink/real/postgres_connection.h"
#include "engine/query/lookup/table_kinds.h"

namespace foreshard::sql {

// Both statements read the keys from this setting, because a DO block takes no parameters.
inline constexpr char kLookupKeysSetting[] = "foreshard.lookup_keys";

struct PostgresLookupQuery {
    // Replaces each key that its columns cannot hold with null. Empty if every key fits.
    std::string dropUnfitKeys;
    // $1 is the number of keys. Returns a JSON array of objects: the key's position, then the
    // columns.
    std::string select;
    std::vector<bool> staysJson;  // by column

    // kInvalid: the table or a column is missing.
    static Result<PostgresLookupQuery> make(SqlConnection& connection, const std::string& table,
                                            const LookupStep& step);
};

}  // namespace foreshard::sql
