#pragma once
// A table as PostgreSQL's catalog describes it, and whether a job can read it. Pure.
#include "engine/connectors/postgres/stream_position.h"
#include "engine/connectors/postgres/table_column.h"

#include <map>

namespace foreshard::cdc {

// What a job needs of a table. Names match in any case.
struct TableUse {
    std::vector<std::string> columns = {};
    std::vector<std::string> key = {};
    std::string definition = {};  // DatabaseTable::definition() when the job inferred its columns
};

struct DatabaseTable {
    // The columns and the key, as in Foreshard's CREATE TABLE.
    std::vector<std::string> elements() const;
    std::string definition() const;  // the same as one list
    // Marks the used columns. kInvalid: the changes that the server sends would not suffice.
    Status use(const TableUse& wanted);
    // Whether rows in this form have the used columns and the replica identity.
    bool matches(const Relation& relation) const;
    TableCopy copyAt(Lsn lsn) const;
    // Updates the checksums, or resets `copy` if rows may have changed without a message.
    void revalidate(TableCopy& copy) const;
    // The kStale that leads to a new copy.
    Error changed() const;

    std::uint32_t oid = 0;
    std::string name = {};  // quoted, with its schema
    bool isPartitioned = false;
    bool hasFullIdentity = false;
    std::string publication = {};  // changes whenever the table may have been unpublished
    std::vector<TableColumn> columns = {};
    std::map<std::uint32_t, std::uint32_t> partitions = {};  // the file number of each OID
};

// With " for a name and ' for a text.
std::string sqlQuoted(BytesView text, char quote);

}  // namespace foreshard::cdc
