#pragma once
// How far a job has read the tables of one database, and its stored form (FORMAT.md). Pure.
#include "engine/connectors/postgres/pgoutput.h"

namespace foreshard::cdc {

// The newest complete snapshot of a table, with checksums of the definition that it had.
struct TableCopy {
    Lsn lsn = 0;  // it contains all earlier commits; 0: the table must be copied
    std::uint32_t allColumns = 0;
    std::uint32_t usedColumns = 0;
    std::uint32_t partitions = 0;     // of those up to lastPartition
    std::uint32_t lastPartition = 0;  // the highest OID
};

struct StreamPosition {
    // A snapshot is one transaction, which ends when all tables have reached its LSN.
    bool isInTransaction() const;
    Bytes cursorOf(std::size_t table) const;
    // Appends a table. Its cursor is empty if the job has not read it yet. kCorrupt.
    Status addTable(BytesView cursor);

    std::string slot = {};
    Lsn lsn = 0;                // all earlier commits were read; 0: no snapshot is complete
    std::uint64_t changes = 0;  // that were read of the transaction that commits at `lsn`
    std::vector<TableCopy> copies = {};
};

// Consecutive events of the stream, as JSON lines.
struct EventChunk {
    std::vector<Bytes> byTable = {};
    std::size_t bytes = 0;
    StreamPosition after = {};
};

}  // namespace foreshard::cdc
