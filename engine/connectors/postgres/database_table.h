#pragma once
// A table as PostgreSQL's catalog describes it, and whether a job can read it. Pure.
#include "engine/connectors/postgres/stream_position.h"
#include "engine/connectors/postgres/table_column.h"

namespace foreshard::cdc {

// What a job needs of a table. Names match in any case.
struct TableUse {
    std::vector<std::string> columns = {};
    std::vector<std::string> key = {};
    std::string definition = {};  // DatabaseTable::definition() when the job inferred its columns
    std::string declared = {};    // otherwise their names, each followed by a line feed
};

// A table itself, or one of its partitions at any depth.
struct TablePart {
    std::uint32_t oid = 0;
    std::string name = {};
    std::uint32_t file = 0;        // 0: it is partitioned, or no table
    std::uint32_t attachedBy = 0;  // a transaction
    std::string key = {};          // the names of the columns with TableColumn::isKey
    std::string listing = {};      // the OID under which the publication names it, if it does
    bool isLogged = true;
    bool hasFullIdentity = false;
    bool hasVirtualColumn = false;
    bool wasAttachedEmpty = false;  // only known of a part after TableCopy::knownOid
};

struct DatabaseTable {
    // The columns and the key, as in Foreshard's CREATE TABLE.
    std::vector<std::string> elements() const;
    std::string definition() const;  // the same as one list
    // kInvalid: the stream cannot have all its changes, or checkIdentity() fails.
    Status check() const;
    // kInvalid: PostgreSQL might refuse updates and deletions while the table is published.
    Status checkIdentity() const;
    // Marks the used and the stored columns. If the table lacks a name, the column is found by its
    // number in `copy`. kInvalid: the changes that the server sends would not suffice.
    Status use(const TableUse& wanted, const TableCopy& copy);
    // The index of a column in the rows that the server sends now.
    std::uint16_t placeOf(const TableColumn& column) const;
    const TablePart* findPart(std::uint32_t part) const;
    // Whether the stream's changes of that relation are changes of this table.
    bool isSentAs(std::uint32_t relation) const;
    // The kStale that leads to a new copy.
    Error changed(const std::string& cause) const;

    std::uint32_t oid = 0;  // 0: the database has no such table
    std::string name = {};  // quoted, with its schema
    bool isPartitioned = false;
    std::string publication = {};  // changes whenever the table may have been unpublished
    std::string keyVersion = {};   // changes whenever the key may not have been unique
    std::string heir = {};         // a table that inherits from it, unless the job has said ONLY
    std::vector<TableColumn> columns = {};
    std::vector<TablePart> parts = {};  // the table first, and then by OID
    bool isRenamed = false;             // it was found by its OID
    bool publishesPartitions = false;   // under their own OIDs
    bool needsOldRows = false;          // the job does not identify rows by the table's key
    std::string columnList = {};        // the job's columns and key
};

inline constexpr char kReprocessAdvice[] =
    "change it back, or run the job once with --reprocess (in a cluster, `foreshard cluster "
    "settings --reprocess`)";

std::uint32_t checksumOfName(std::string name);

}  // namespace foreshard::cdc
