#pragma once
// ChangeDecoder turns the snapshots and messages of one connection into events, and drops what the
// job already has. It emits a chunk at each commit, and in between if a transaction is large. Pure.
#include "engine/connectors/postgres/row_json.h"

#include <functional>
#include <optional>

namespace foreshard::cdc {

class ChangeDecoder {
public:
    using Emit = std::function<Status(EventChunk)>;

    // `position` follows the emitted chunks, so the next connection can resume there. It has a copy
    // for each of `tables`. Both outlive the decoder, which is of no use after an error.
    ChangeDecoder(StreamPosition& position, const std::vector<DatabaseTable>& tables, Emit emit);

    // Retracts the table's rows. Returns the columns that copyRow() expects.
    Result<Relation> beginCopy(std::size_t table, const Begin& snapshot);
    Status copyRow(std::size_t table, const Tuple& row);
    // REQUIRES: each table without a copy has been copied from the same snapshot.
    Status endCopies();

    // kStale: a table has changed its form, and its copy was reset.
    Status take(const StreamMessage& message);
    // All earlier commits were taken. Ahead of the position while only other tables change.
    Lsn received() const { return received_; }
    bool isBetweenTransactions() const { return !transaction_; }
    // Moves the position to received(). Emits a heartbeat if there is no event to carry it.
    // REQUIRES: isBetweenTransactions().
    Status flush();

private:
    Status begin(const Begin& transaction);
    Status commit(Lsn end);
    Status reach(Lsn lsn);
    Status countChange();
    bool isNewFor(std::size_t table, std::uint32_t oid) const;
    Status change(const Change& change);
    Status truncate(const Truncate& truncation);
    Status write(std::size_t table, char op, const Tuple& before, const Tuple& after);
    Status emitPending();

    StreamPosition& position_;
    const std::vector<DatabaseTable>& tables_;
    Emit emit_;
    std::vector<std::optional<RowJson>> forms_;  // by table; empty: its rows cannot be used
    EventChunk pending_;
    std::optional<Begin> transaction_;
    std::uint64_t changes_ = 0;  // of transaction_ so far
    Bytes eventEnd_;             // the same for all of its events
    Lsn received_;
};

}  // namespace foreshard::cdc
