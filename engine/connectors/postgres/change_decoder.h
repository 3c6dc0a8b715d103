#pragma once
// ChangeDecoder turns the snapshots and messages of one connection into events, and drops what the
// job already has. It emits a chunk at each commit, and in between if a transaction is large. Pure.
#include "engine/connectors/postgres/row_form.h"

#include <functional>
#include <map>
#include <optional>

namespace foreshard::cdc {

class ChangeDecoder {
public:
    using Emit = std::function<Status(EventChunk)>;
    // Describes the tables again, unless their description is newer than this commit.
    using Refresh = std::function<Status(Lsn)>;

    // `position` follows the emitted chunks, so the next connection can resume there. It has a copy
    // for each of `tables`. Both outlive the decoder, which is of no use after an error.
    ChangeDecoder(StreamPosition& position, const std::vector<DatabaseTable>& tables, Emit emit,
                  Refresh refresh);

    // Retracts the table's rows. copyRow() then expects the stored columns. `hasVersions`: the rows
    // of the first copy get the time 0, because they also stand for the times before the snapshot.
    Status beginCopy(std::size_t table, const Begin& snapshot, bool hasVersions = false);
    Status copyRow(std::size_t table, const Tuple& row);
    // REQUIRES: each table without a copy has been copied from the same snapshot.
    Status endCopies();

    // kStale: the stream may lack changes of a table, whose copy was reset.
    Status take(const StreamMessage& message);
    // All earlier commits were taken. Ahead of the position while only other tables change.
    Lsn received() const { return received_; }
    bool isBetweenTransactions() const { return !transaction_; }
    // Moves the position to received(). Emits a heartbeat if there is no event to carry it.
    // REQUIRES: isBetweenTransactions().
    Status flush();
    // Emits a chunk whose position differs from all earlier ones. REQUIRES: its LSN is 0.
    Status mark();
    // Tells these tables that all commits up to that time were taken. REQUIRES: as flush().
    Status announceTime(const std::vector<std::size_t>& tables, std::int64_t timeMs);

private:
    struct SentRelation {
        Relation relation = {};
        std::map<std::size_t, RowForm> forms = {};  // by table, from its first change on
    };

    void describe(const Relation& relation);
    Status begin(const Begin& transaction);
    Status commit(Lsn end);
    Status reach(Lsn lsn);
    Status countChange();
    bool isNewFor(std::size_t table, std::uint32_t oid) const;
    Status change(const Change& change);
    Status truncate(const Truncate& truncation);
    Status takeChange(std::size_t table, const Change& change);
    Status distrust(std::size_t table, const std::string& cause);
    // False: the event is too large, and was not written.
    bool write(std::size_t table, RowForm* form, char op, const Tuple& before, const Tuple& after);
    void writeHeartbeat(std::size_t table, std::int64_t timeMs);
    Status emitPending();

    StreamPosition& position_;
    const std::vector<DatabaseTable>& tables_;
    Emit emit_;
    Refresh refresh_;
    std::map<std::uint32_t, SentRelation> relations_;
    std::optional<Relation> described_;  // since the last change
    std::optional<RowForm> copied_;
    Begin last_;  // for StreamPosition::last
    EventChunk pending_;
    std::optional<Begin> transaction_;
    std::uint64_t changes_ = 0;  // of transaction_ so far
    Bytes eventEnd_;             // the same for all of its events
    Lsn received_;
};

}  // namespace foreshard::cdc
