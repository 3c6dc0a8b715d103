#pragma once
// The rows of a Debezium table on their way to the stage that applies them: the table's columns,
// followed by those of a RowChange. docs/internals/changelogs.md has the design. Pure.
#include "engine/query/pipeline/plan.h"
#include "engine/query/pipeline/row_batch.h"

namespace foreshard::sql {

// Whether an update may have a placeholder instead of an unchanged value of this type.
constexpr bool mayBeToasted(DataType type) { return type.isText() && !type.isNumber(); }

// When a change happened. 0 stands for an unknown value.
struct ChangePosition {
    std::int64_t lsn = 0;
    std::int64_t committedUs = 0;  // in the database
    std::int64_t emittedUs = 0;    // by the connector; a repeated event has a later one
};

// The numbers are stored.
enum class ChangeKind : std::uint8_t {
    kInsert,
    kUpdate,
    kRead,          // a row of a snapshot that may be partial
    kSnapshotRead,  // a row of a snapshot of the whole table
    kDelete,
    kTombstone,
    kUnnamedTombstone,   // may belong to another table of the topic
    kAnnounceTombstone,  // the next message of the input partition may repeat a deletion
    kTruncate,
    kSnapshotEnd,
    kNameTable,   // only carries RowChange::table
    kNameUnits,   // RowChange::unchanged has DebeziumValues' letters for the units of a block
    kNameAbsent,  // RowChange::unchanged has '?' for each column that an event of a block lacks
    // A block has the offsets `offset` to `oldKey` of the input partition with the hash `message`.
    kNameOffsets,
    kNameGaps  // `message` offsets within a block have no record
};

struct RowChange {
    // Sent to buckets, and not to a key.
    bool isForTable() const { return kind >= ChangeKind::kTruncate; }
    bool hasMessageKey() const { return kind >= ChangeKind::kTombstone && !isForTable(); }

    ChangeKind kind = ChangeKind::kInsert;
    ChangePosition at = {};
    // Of both halves of a key change: a hash of the old and the new key. Otherwise 0.
    std::int64_t oldKey = 0;
    // Of a tombstone and its announcement: a hash of the message's key and offset. Of a deletion
    // in a table without a key: 1 if it cannot overtake its insertion. Of a row with a key: the
    // missing offsets before it in its block that no kNameGaps has reported yet.
    std::int64_t message = 0;
    std::int64_t partition = kNullCell;
    std::int64_t offset = kNullCell;
    std::int64_t nonFinite = 0;  // values that became NULL
    BytesView unchanged = {};    // empty, or for each column '1' if the event has a placeholder
    BytesView table = {};        // the qualified name in the database
    std::int64_t bucket = 0;     // the stage's key
};

inline constexpr std::size_t kChangeColumns = 12;
Fields changeFields();
// These two use the last kChangeColumns columns of `rows`.
void appendChange(const RowChange& change, RowBatch& rows);
RowChange changeAt(const RowBatch& rows, std::size_t row);

// The table's columns without those of the change.
Fields declaredColumns(const SourceTable& table);
// Null unless the stage's last column reports the changes that it cannot apply. A stage that also
// has placeholders applies plain upserts: its input lacks the columns of a change.
const ChangeTable* changeTableOf(const Stage& stage);

// The option offset_gaps. With this value, missing offsets do not count as missing messages.
inline constexpr char kOffsetGapsOption[] = "offset_gaps";
inline constexpr char kIgnoreOffsetGaps[] = "ignore";
bool ignoresOffsetGaps(const SourceTable& table);
// An offset gap counts as at most two messages, which is enough to tell one from several.
// REQUIRES: neither offset is negative.
std::int64_t offsetsBetween(std::int64_t previous, std::int64_t next);

bool isPlaceholder(BytesView text, const std::vector<std::string>& forms);

}  // namespace foreshard::sql
