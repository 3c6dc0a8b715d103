#pragma once
// ChangeBucket holds the rows of one bucket of a Debezium table during a frame, and emits their net
// changes at its end. It does not interpret events. FORMAT.md gives the stored form.
#include "engine/query/pipeline/change_rows.h"
#include "engine/query/pipeline/operators/stage_operator.h"

#include <deque>
#include <unordered_map>

namespace foreshard::sql {

struct TableRow {
    Bytes encode() const;
    static TableRow decode(BytesView bytes);

    bool isComplete() const { return missing.empty(); }

    // 0 for a deleted key. A table without a key counts equal rows, also below zero.
    std::int64_t copies = 0;
    ChangePosition at = {};  // of the last change
    std::int64_t table = 0;  // a hash of its name in the database
    // With a key: the key change whose old row has not arrived. Without one: the lowest LSN.
    std::int64_t link = 0;
    // With a key: the bucket's count of missing offsets at the last change. Without one: the
    // earliest time of a change.
    std::int64_t since = 0;
    bool fromSnapshot = false;
    Bytes missing = {};  // as RowChange::unchanged; such a row is not emitted
    Bytes cells = {};    // packed
    // In a job that fails on errors: the copies that have a NULL in place of NaN or infinity.
    std::int64_t nonFinite = 0;
};

// The kinds of small entries that a bucket has besides its rows. The numbers are state tags.
enum class BucketNote : std::uint8_t {
    kTableName = 5,
    kHistory,
    kOldRow,
    kWaitingKey,
    kLastDeleted,
    kTombstone,
    kWaitingLink,
    kTimeUnits,
    kLastOffset,
    kOffsetGaps
};

class ChangeBucket {
public:
    ChangeBucket(StageWork& work, std::uint32_t slot, std::int64_t bucket);

    // The source record to which the following changes are attributed.
    void setOrigin(std::uint64_t origin) { origin_ = origin; }
    // The row stays valid until flush(). A key that was never seen has no cells.
    TableRow& open(const Bytes& key);
    // Includes all keys that have a row.
    std::vector<Bytes> keys() const;

    // Empty: there is none.
    Bytes note(BucketNote kind, std::int64_t id = 0) const;
    void setNote(BucketNote kind, std::int64_t id, BytesView value);
    Bytes takeNote(BucketNote kind, std::int64_t id);

    // Emits a row that makes the edge stop the job or skip the change.
    void emitFault(const std::string& text);
    // Stores and emits the changed rows, and remembers the table's newest deleted keys.
    void flush(const ChangeTable& table);

private:
    struct OpenRow {
        Bytes key;
        KeyEntry* entry = nullptr;
        TableRow row = {};
        std::uint64_t origin = 0;
    };

    Bytes stateKey(std::uint8_t tag, BytesView rest = {}) const;
    Bytes noteKey(BucketNote kind, std::int64_t id) const;
    void emit(BytesView cells, std::int64_t copies);
    void emitDifference(const TableRow& before, const TableRow& after);
    // Raises or retracts a failure for each copy of the row that has NaN or infinity.
    void reportNonFinite(const ChangeTable& table, const TableRow& row, bool retracts);
    void rememberDeleted(const Bytes& key, std::uint64_t deletedKeysMax);

    StageWork& work_;
    std::uint32_t slot_;
    std::int64_t bucket_;
    std::uint64_t origin_ = 0;
    std::deque<OpenRow> open_;  // in the order of their first use
    std::unordered_map<BytesView, OpenRow*> byKey_;
};

}  // namespace foreshard::sql
