#pragma once
// How far a job has read the tables of one database, and its stored form (FORMAT.md). Pure.
#include "engine/common/model/data_directory.h"
#include "engine/connectors/postgres/pgoutput.h"

#include <set>

namespace foreshard::cdc {

// Which column of the database a used column of the job is.
struct ColumnBinding {
    std::uint32_t name = 0;  // checksumOfName() of the job's name
    std::uint16_t number = 0;
    std::uint16_t place = 0;  // in the rows that the stream had last
    std::uint8_t isText = 0;  // see comparesAsText()
};

struct ColumnChecksums {
    std::uint32_t shape = 0;     // of what determines the values' texts; 0: values are missing
    std::uint32_t versions = 0;  // changes with every ALTER of a column
};

// The newest complete snapshot of a table, and the catalog as copy_proof.h has last accepted it.
struct TableCopy {
    Lsn lsn = 0;  // it contains all earlier commits; 0: the table must be copied
    std::uint32_t oid = 0;
    std::uint32_t table = 0;      // a checksum of its key, publication and column list
    std::uint32_t files = 0;      // likewise of its files, up to knownOid
    std::uint32_t knownOid = 0;   // the highest of its partitions and enum labels
    std::uint32_t copiedOid = 0;  // knownOid at the snapshot
    ColumnChecksums stored = {};
    ColumnChecksums used = {};
    std::vector<ColumnBinding> columns = {};
    bool isUnread = false;  // the job has no rows of the table; not stored
};

struct StreamPosition {
    // A snapshot is one transaction, which ends when all tables have reached its LSN.
    bool isInTransaction() const;
    Bytes cursorOf(std::size_t table) const;
    // Appends a table. Its cursor is empty if the job has not read it yet. kCorrupt.
    Status addTable(BytesView cursor);
    // Forgets what was read, so that all tables are copied.
    void restart();

    std::string slot = {};
    Lsn lsn = 0;  // all earlier commits were read; 0: no snapshot is complete
    // That were read of the transaction that commits at `lsn`. While `lsn` is 0, it counts marks.
    std::uint64_t changes = 0;
    std::vector<TableCopy> copies = {};
    Begin last = {};           // the stream had no change between this commit or snapshot and `lsn`
    std::int64_t floorMs = 0;  // no later event has an earlier time
    std::uint32_t system = 0;  // a checksum of the system identifier; 0: unknown
    std::uint32_t serverRun = 0;  // likewise of the timeline and the server's start time
};

// Consecutive events of the stream, as JSON lines.
struct EventChunk {
    std::vector<Bytes> byTable = {};
    std::size_t bytes = 0;
    StreamPosition after = {};
    std::set<std::string> losses = {};  // see RowJson::write()
};

}  // namespace foreshard::cdc
