// Applies Debezium's changes to the rows of a table. docs/internals/changelogs.md explains the
// rules for repeated events, key changes and the order of input partitions.
#include "engine/common/wire/little_endian.h"
#include "engine/query/pipeline/operators/aggregation/key_groups.h"
#include "engine/query/pipeline/operators/change_bucket.h"
#include "engine/query/pipeline/operators/change_spans.h"
#include "engine/query/pipeline/operators/operator_kinds.h"

#include <algorithm>
#include <utility>

namespace foreshard::sql {
namespace {

// What a bucket knows of one table in the database.
struct TableHistory {
    auto numbers()
    {
        return std::array{&truncated.lsn,   &truncated.committedUs, &truncated.emittedUs,
                          &snapshot.lsn,    &snapshot.emittedUs,    &lowestLsn,
                          &highestPartition};
    }

    ChangePosition truncated;
    ChangePosition snapshot;  // the end of the newest complete one
    std::int64_t lowestLsn = 0;
    std::int64_t highestPartition = 0;
    ChangeSpans cancelled;  // without a key: of the rows whose count has returned to zero
};

// What a bucket knows of the offsets that had no message, as after compaction.
class OffsetGaps {
public:
    explicit OffsetGaps(ChangeBucket& bucket) : bucket_(bucket)
    {
        const Bytes stored = bucket_.note(BucketNote::kOffsetGaps);
        NumberReader in(stored);
        for (std::int64_t* const number : {&missing_, &inputs_, &inputsWithoutStart_})
            *number = in.take<std::int64_t>();
    }

    void apply(const RowChange& change)
    {
        missing_ += change.kind == ChangeKind::kNameGaps ? change.message : continueInput(change);
        Bytes stored;
        for (const std::int64_t number : {missing_, inputs_, inputsWithoutStart_})
            appendNumber(stored, number);
        bucket_.setNote(BucketNote::kOffsetGaps, 0, stored);
    }
    // REQUIRES, of both: the table has a key.
    std::int64_t before(const RowChange& change) const
    {
        return missing_ + (change.hasMessageKey() ? 0 : change.message);
    }
    bool hasLoss(const RowChange& change) const
    {
        return inputsWithoutStart_ > 0 || before(change) > 0;
    }
    bool hasSeveralInputs() const { return inputs_ > 1; }

private:
    std::int64_t continueInput(const RowChange& range)
    {
        const Bytes previous = bucket_.note(BucketNote::kLastOffset, range.message);
        Bytes last;
        appendNumber(last, range.oldKey);
        bucket_.setNote(BucketNote::kLastOffset, range.message, last);
        if (!previous.empty())
            return offsetsBetween(NumberReader(previous).take<std::int64_t>(), range.offset);
        ++inputs_;
        if (range.offset > 0) ++inputsWithoutStart_;
        return 0;
    }

    ChangeBucket& bucket_;
    std::int64_t missing_ = 0;
    std::int64_t inputs_ = 0;
    std::int64_t inputsWithoutStart_ = 0;
};

// REQUIRES: the table has no key.
ChangeSpan spanOfRow(const TableRow& row) { return {row.link, row.since, row.at}; }

std::string overtakingFault(const char* event)
{
    return std::string("equal rows from before and after a ") + event
           + " arrived ahead of it: declare a PRIMARY KEY, or use a topic with one partition";
}

BytesView takePackedCell(BytesView& packed, DataType type)
{
    std::size_t size = sizeof(std::int64_t);
    if (type.isText()) {
        const auto length = loadNumber<std::uint32_t>(packed.data());
        size = sizeof length + (length == UINT32_MAX ? 0 : length);
    }
    return std::exchange(packed, packed.substr(size)).substr(0, size);
}

void clearIfNoneMissing(TableRow& row)
{
    if (row.missing.find('1') == Bytes::npos) row.missing.clear();
}

// The cell of an unchanged column holds the value from `before`, if that has one.
void useValuesOfBefore(TableRow& row, const RowBatch& changes, std::size_t change)
{
    for (std::size_t i = 0; i < row.missing.size(); ++i)
        if (!changes.columns[i].isNullAt(change)) row.missing[i] = '0';
    clearIfNoneMissing(row);
}

// Copies the values that `row` lacks and `from` has.
void fillMissing(TableRow& row, const TableRow& from, const Fields& columns)
{
    if (row.isComplete() || from.copies == 0) return;
    Bytes merged;
    BytesView own = row.cells;
    BytesView other = from.cells;
    for (std::size_t i = 0; i < columns.size(); ++i) {
        const BytesView ownCell = takePackedCell(own, columns[i].type);
        const BytesView otherCell = takePackedCell(other, columns[i].type);
        const bool takes = row.missing[i] == '1' && (from.isComplete() || from.missing[i] != '1');
        merged += takes ? otherCell : ownCell;
        if (takes) row.missing[i] = '0';
    }
    row.cells = std::move(merged);
    clearIfNoneMissing(row);
}

// The cells of a deleted key are not empty, which tells it from a key that was never seen.
void markDeleted(TableRow& row) { row = {.at = row.at, .table = row.table, .cells = "-"}; }

// The changes of one bucket in one frame.
class BucketChanges {
public:
    BucketChanges(const ChangeTable& table, const Fields& columns, const RowBatch& rows,
                  std::size_t firstRow, StageWork& work)
        : table_(table),
          columns_(columns),
          rows_(rows),
          work_(work),
          bucket_(work, rows.slots[firstRow], changeAt(rows, firstRow).bucket)
    {
    }

    void apply(std::size_t row);
    void finish();

private:
    bool selectTable();
    void storeHistory();
    void checkUnits();
    void reportAbsent();
    void applyToRow();
    void count();
    void write(TableRow& stored);
    void inherit(TableRow& row, const TableRow& from);
    void takeOldRow(TableRow& row);
    void followLinks(TableRow& row, const Bytes& key);
    void remove(TableRow& stored);
    void handOver(const TableRow& old, std::int64_t link);
    std::int64_t takeWaitingLink();
    void applyTombstone();
    void truncate();
    void endSnapshot();
    void checkComplete(const TableRow& row);
    void fault(const std::string& cause);

    bool failsOnNonFinite() const
    {
        return change_.nonFinite > 0 && work_.values.tracking != FailureTracking::kOff;
    }
    // Both halves of a key change have the same LSN.
    std::int64_t link() const { return change_.at.lsn != 0 ? change_.at.lsn : change_.oldKey; }

    const ChangeTable& table_;
    const Fields& columns_;
    const RowBatch& rows_;
    StageWork& work_;
    ChangeBucket bucket_;
    OffsetGaps gaps_{bucket_};
    ColumnList all_ = allColumns(columns_.size());
    std::size_t row_ = 0;
    RowChange change_;
    Bytes key_;
    std::optional<BytesView> tableName_;  // of tableId_ and history_
    std::int64_t tableId_ = 0;
    TableHistory history_;
};

void BucketChanges::apply(std::size_t row)
{
    row_ = row;
    change_ = changeAt(rows_, row);
    bucket_.setOrigin(rows_.origins[row]);
    key_.clear();
    packRow(rows_, row, table_.key.empty() ? all_ : table_.key, key_);
    if (change_.hasMessageKey()) return applyTombstone();
    if (change_.kind == ChangeKind::kNameUnits) return checkUnits();
    if (change_.kind == ChangeKind::kNameAbsent) return reportAbsent();
    if (change_.kind == ChangeKind::kNameOffsets || change_.kind == ChangeKind::kNameGaps)
        return gaps_.apply(change_);
    if (tableName_ != change_.table && !selectTable()) return;
    if (change_.kind == ChangeKind::kTruncate) return truncate();
    if (change_.kind == ChangeKind::kSnapshotEnd) return endSnapshot();
    if (!change_.isForTable()) applyToRow();
}

void BucketChanges::finish()
{
    storeHistory();
    bucket_.flush(table_);
}

bool BucketChanges::selectTable()
{
    if (table_.hasOneSource && !change_.table.empty()) {
        const Bytes first = bucket_.note(BucketNote::kTableName);
        if (first.empty()) {
            bucket_.setNote(BucketNote::kTableName, 0, change_.table);
        } else if (first != change_.table) {
            fault("the stream has changes of both " + first + " and " + Bytes(change_.table)
                  + ": select tables with the option source_table, and run with --reprocess");
            return false;
        }
    }
    storeHistory();
    tableName_ = change_.table;
    tableId_ = table_.hasOneSource ? 0 : static_cast<std::int64_t>(textHash(change_.table));
    const Bytes stored = bucket_.note(BucketNote::kHistory, tableId_);
    NumberReader in(stored);
    for (std::int64_t* const number : history_.numbers())
        *number = in.take<std::int64_t>();
    history_.cancelled = ChangeSpans::decode(in.rest());
    return true;
}

void BucketChanges::storeHistory()
{
    if (!tableName_) return;
    Bytes stored;
    for (const std::int64_t* const number : history_.numbers())
        appendNumber(stored, *number);
    history_.cancelled.appendTo(stored);
    bucket_.setNote(BucketNote::kHistory, tableId_, stored);
}

// The edge chooses a unit for each block. If two blocks differ, one of them was misread.
void BucketChanges::checkUnits()
{
    Bytes known = bucket_.note(BucketNote::kTimeUnits);
    known.resize(columns_.size(), '-');
    for (std::size_t i = 0; i < std::min(known.size(), change_.unchanged.size()); ++i) {
        const char unit = change_.unchanged[i];
        if (known[i] == '-') known[i] = unit;
        if (unit != '-' && unit != known[i])
            fault("column " + columns_[i].name
                  + " has counts in two units up to this change: declare TIMESTAMP(6) for "
                    "microseconds or set time_format, and run with --reprocess");
    }
    bucket_.setNote(BucketNote::kTimeUnits, 0, known);
}

void BucketChanges::reportAbsent()
{
    for (std::size_t i = 0; i < std::min(columns_.size(), change_.unchanged.size()); ++i)
        if (change_.unchanged[i] == '?')
            work_.values.tolerated.add("events of table " + table_.name + " lack the column "
                                       + columns_[i].name
                                       + ", which becomes NULL: it was added, renamed or dropped");
}

void BucketChanges::applyToRow()
{
    const ChangePosition& at = change_.at;
    history_.highestPartition = std::max(history_.highestPartition, change_.partition);
    if (happenedBefore(at, history_.truncated) || isReplacedBySnapshot(at, history_.snapshot)) {
        if (change_.oldKey == 0) return;
        bucket_.takeNote(BucketNote::kOldRow, link());
        bucket_.takeNote(BucketNote::kWaitingKey, link());
        bucket_.takeNote(BucketNote::kWaitingLink, change_.oldKey);
        return;
    }
    const std::int64_t lsn = std::max<std::int64_t>(at.lsn, 1);
    if (history_.lowestLsn == 0 || lsn < history_.lowestLsn) history_.lowestLsn = lsn;
    if (change_.nonFinite > 0 && !failsOnNonFinite())
        work_.values.errors.add("NaN or infinity in table " + table_.name);
    if (table_.key.empty()) return count();
    TableRow& stored = bucket_.open(key_);
    const bool reads =
        change_.kind == ChangeKind::kRead || change_.kind == ChangeKind::kSnapshotRead;
    const bool isRepeated = !reads && !stored.fromSnapshot && stored.table == tableId_
                            && at.lsn != 0 && stored.at.lsn != 0 && happenedBefore(at, stored.at);
    if (isRepeated) return;
    // Updates and deletions pass, because the table may have been renamed.
    if (stored.copies != 0 && stored.table != tableId_
        && (reads || change_.kind == ChangeKind::kInsert))
        return fault(Bytes(change_.table)
                     + " inserts a key that another selected table has: declare one table for "
                       "each source_table, and combine them with UNION ALL");
    change_.kind == ChangeKind::kDelete ? remove(stored) : write(stored);
    stored.at = at;
    stored.since = gaps_.before(change_);
    stored.table = tableId_;
    stored.fromSnapshot = reads;
}

void BucketChanges::count()
{
    Bytes cells = key_;
    appendNumber(key_, tableId_);
    TableRow& row = bucket_.open(key_);
    if (change_.kind == ChangeKind::kSnapshotRead && isReplacedBySnapshot(row.at, change_.at))
        row.copies = row.nonFinite = 0;
    const ChangeSpan own{change_.at.lsn, microsOfChange(change_.at), change_.at};
    ChangeSpan span = row.copies == 0 ? own : spanOfRow(row);
    span.include(own);
    row.link = span.firstLsn;
    row.since = span.firstUs;
    row.at = span.last;
    row.table = tableId_;
    row.cells = std::move(cells);
    const std::int64_t step = change_.kind == ChangeKind::kDelete ? -1 : 1;
    row.copies += step;
    if (failsOnNonFinite()) row.nonFinite += step;
    row.nonFinite = std::max<std::int64_t>(std::min(row.nonFinite, row.copies), 0);
    if (row.copies == 0 && change_.partition != kNullCell) history_.cancelled.add(span);
    if (change_.kind != ChangeKind::kDelete || row.copies >= 0) return;
    ++work_.unmatched;
    // Messages without a key are spread over the input partitions, so the insertion may follow.
    if (change_.message != 0)
        fault(
            "the table has no row that equals \"before\": declare a PRIMARY KEY, or set REPLICA "
            "IDENTITY FULL and read the stream from its snapshot");
}

void BucketChanges::write(TableRow& stored)
{
    TableRow row{.copies = 1, .at = change_.at, .nonFinite = failsOnNonFinite() ? 1 : 0};
    packRow(rows_, row_, all_, row.cells);
    if (change_.unchanged.size() == all_.size()) row.missing = change_.unchanged;
    clearIfNoneMissing(row);
    const bool mayRepeat = !stored.cells.empty() && change_.at.lsn <= stored.at.lsn;
    if (stored.copies != 0 && (change_.kind != ChangeKind::kInsert || mayRepeat)) {
        if (stored.since < gaps_.before(change_)) useValuesOfBefore(row, rows_, row_);
        inherit(row, stored);
        row.link = stored.link;
    } else if (change_.kind == ChangeKind::kInsert && !table_.isSharded) {
        takeOldRow(row);
    }
    useValuesOfBefore(row, rows_, row_);
    // Without LSNs, only its missing values reveal a repeated change of a deleted row.
    if (!row.isComplete() && row.link == 0 && stored.copies == 0 && mayRepeat) return;
    stored = std::move(row);
    checkComplete(stored);
}

// A job that skips bad changes continues with the stored value.
void BucketChanges::inherit(TableRow& row, const TableRow& from)
{
    if (!row.isComplete() && from.copies != 0 && from.since < gaps_.before(change_))
        fault("column " + columns_[row.missing.find('1')].name
              + " has a placeholder, and messages that may have changed its value are missing, as "
                "after compaction: set REPLICA IDENTITY FULL; if the topic is transactional and "
                "not compacted, set offset_gaps = 'ignore' and run with --reprocess");
    fillMissing(row, from, columns_);
}

// Only the second half of a key change inserts a row with placeholders.
void BucketChanges::takeOldRow(TableRow& row)
{
    if (!row.isComplete()) {
        const TableRow last = TableRow::decode(bucket_.note(BucketNote::kLastDeleted));
        if (last.copies != 0 && last.at.lsn == change_.at.lsn) {
            bucket_.setNote(BucketNote::kLastDeleted, 0, {});
            return inherit(row, last);
        }
    }
    if (change_.oldKey == 0) return;
    const bool hasTombstone = !bucket_.note(BucketNote::kOldRow, change_.oldKey).empty();
    row.link = hasTombstone ? change_.oldKey : link();
    followLinks(row, key_);
    if (row.link == link() && link() != change_.oldKey) {
        Bytes waiting;
        appendNumber(waiting, link());
        bucket_.setNote(BucketNote::kWaitingLink, change_.oldKey, waiting);
    }
    if (row.link == 0 || row.isComplete()) return;
    // Within one input partition, the deletion precedes the insertion.
    const bool hasOneInput = history_.highestPartition == 0 && !gaps_.hasSeveralInputs();
    if (hasOneInput && gaps_.hasLoss(change_))
        return fault("column " + columns_[row.missing.find('1')].name
                     + " has a placeholder after a key change, and the topic has lost the old "
                       "key's deletion: set REPLICA IDENTITY FULL, and take a new snapshot");
    if (hasOneInput || gaps_.hasLoss(change_))
        work_.values.tolerated.add("a row of table " + table_.name
                                + " has a new key, and is withheld until the deletion of its old "
                                  "key supplies its unchanged values");
}

// The old row may itself have been waiting for an earlier key change.
void BucketChanges::followLinks(TableRow& row, const Bytes& key)
{
    while (row.link != 0) {
        const Bytes stored = bucket_.takeNote(BucketNote::kOldRow, row.link);
        if (stored.empty()) return bucket_.setNote(BucketNote::kWaitingKey, row.link, key);
        const TableRow old = TableRow::decode(stored);
        inherit(row, old);
        row.link = old.link;
    }
}

void BucketChanges::remove(TableRow& stored)
{
    const bool isRepeated =
        stored.copies == 0 && !stored.cells.empty() && change_.at.lsn == stored.at.lsn;
    if (isRepeated) return;
    TableRow old = std::exchange(stored, {});
    markDeleted(stored);
    if (table_.isSharded) return;
    // The deletion that a tombstone has replaced accounts for one missing offset.
    if (change_.kind == ChangeKind::kTombstone) ++old.since;
    if (change_.oldKey != 0) return handOver(old, takeWaitingLink());
    // Files have no headers.
    old.at = change_.at;
    old.link = 0;
    bucket_.setNote(BucketNote::kLastDeleted, 0, old.encode());
}

// Compaction may leave only the tombstone of the old key, which has no LSN. So a waiting insertion
// leaves its link under the hash of both keys.
std::int64_t BucketChanges::takeWaitingLink()
{
    const Bytes waiting = bucket_.takeNote(BucketNote::kWaitingLink, change_.oldKey);
    if (change_.kind == ChangeKind::kDelete || waiting.empty()) return link();
    return NumberReader(waiting).take<std::int64_t>();
}

void BucketChanges::handOver(const TableRow& old, std::int64_t link)
{
    if (old.link != 0) bucket_.takeNote(BucketNote::kWaitingKey, old.link);
    bucket_.setNote(BucketNote::kLastDeleted, 0, {});
    const Bytes key = bucket_.takeNote(BucketNote::kWaitingKey, link);
    if (key.empty()) return bucket_.setNote(BucketNote::kOldRow, link, old.encode());
    TableRow& row = bucket_.open(key);
    if (row.link != link) return;
    inherit(row, old);
    row.link = old.link;
    followLinks(row, key);
    checkComplete(row);
}

void BucketChanges::applyTombstone()
{
    Bytes message;
    appendNumber(message, change_.message);
    if (change_.kind == ChangeKind::kAnnounceTombstone)
        return bucket_.setNote(BucketNote::kTombstone, change_.partition, message);
    if (table_.key.empty()
        || bucket_.takeNote(BucketNote::kTombstone, change_.partition) == message)
        return;
    for (const std::size_t column : table_.key)
        if (rows_.columns[column].isNullAt(row_))
            return fault("the key of a tombstone has no valid value for column "
                         + columns_[column].name
                         + ": declare the columns of the message key as PRIMARY KEY");
    TableRow& stored = bucket_.open(key_);
    // The new key must also learn that the old key has never had a row.
    if (change_.kind == ChangeKind::kTombstone
        && (stored.copies != 0 || (change_.oldKey != 0 && stored.cells.empty())))
        return remove(stored);
    if (stored.copies == 0) return;
    fault(
        "a tombstone follows no deletion, and its key does not name its table: keep "
        "key.enforce.uniqueness enabled in the connector's topic routing");
}

void BucketChanges::truncate()
{
    if (happenedBefore(change_.at, history_.truncated)) return;
    history_.truncated = change_.at;
    history_.cancelled.dropUpTo(change_.at);
    for (const ChangeSpan& span : history_.cancelled.all())
        if (span.crossesTruncation(change_.at)) fault(overtakingFault("truncation"));
    for (const Bytes& key : bucket_.keys()) {
        TableRow& row = bucket_.open(key);
        if (row.table != tableId_) continue;
        if (!happenedBefore(change_.at, row.at))
            markDeleted(row);
        else if (table_.key.empty() && spanOfRow(row).crossesTruncation(change_.at))
            fault(overtakingFault("truncation"));
    }
}

// Debezium sends no deletions for the time between two snapshots.
void BucketChanges::endSnapshot()
{
    if (isReplacedBySnapshot(change_.at, history_.snapshot)) return;
    if (table_.key.empty() && change_.at.lsn == history_.snapshot.lsn) return;
    history_.snapshot = change_.at;
    if (history_.lowestLsn >= change_.at.lsn) return;
    for (const ChangeSpan& span : history_.cancelled.all())
        if (span.crossesSnapshot(change_.at)) fault(overtakingFault("snapshot"));
    for (const Bytes& key : bucket_.keys()) {
        TableRow& row = bucket_.open(key);
        if (row.table != tableId_) continue;
        if (isReplacedBySnapshot(row.at, change_.at))
            markDeleted(row);
        else if (table_.key.empty() && spanOfRow(row).crossesSnapshot(change_.at))
            fault(overtakingFault("snapshot"));
    }
}

void BucketChanges::checkComplete(const TableRow& row)
{
    if (row.isComplete() || row.link != 0) return;
    const bool movedAway = table_.isSharded && change_.kind == ChangeKind::kInsert;
    fault("column " + columns_[row.missing.find('1')].name
          + ": the database did not log this value, and the job has no earlier row with it: "
          + (movedAway ? "set state = 'single'" : "read the topic from its snapshot")
          + ", or set REPLICA IDENTITY FULL");
}

void BucketChanges::fault(const std::string& cause)
{
    const std::string place = change_.offset == kNullCell
                                  ? "record offset " + std::to_string(rows_.origins[row_])
                                  : "partition " + std::to_string(change_.partition) + ", offset "
                                        + std::to_string(change_.offset);
    bucket_.emitFault("table " + table_.name + " cannot apply the change at " + place + ": "
                      + cause);
}

class TableChanges final : public StageOperator {
public:
    TableChanges(const Stage& stage, ChangeTable table)
        : table_(std::move(table)), columns_(stage.emitted.begin(), stage.emitted.end() - 1)
    {
    }

    void apply(std::span<RowBatch> sides, StageWork& work) const override
    {
        FS_CHECK(sides.size() == 1);
        const RowBatch& rows = sides.front();
        const KeyGroups buckets(rows, {rows.columns.size() - 1}, 0);
        for (std::size_t i = 0; i < buckets.size(); ++i) {
            BucketChanges changes(table_, columns_, rows, buckets.rows(i).front(), work);
            for (const std::uint32_t row : buckets.rows(i))
                changes.apply(row);
            changes.finish();
        }
    }

    void emitRowsOf(BytesView key, StageWork& work) const override
    {
        const auto row = TableRow::decode(EntryStore::bytes(*work.state.find(key, keyHash(key))));
        for (std::int64_t copy = 0; row.isComplete() && copy < row.copies; ++copy) {
            BytesView cells = work.values.keep(row.cells);
            unpackRow(cells, std::span(work.out.columns).first(columns_.size()));
            work.out.columns.back().appendNull();
            work.out.endRow(false, work.lastOrigin, slotOfPrefix(key));
        }
    }

private:
    ChangeTable table_;
    Fields columns_;
};

}  // namespace

MadeOperator makeChangeOperator(const Stage& stage, const ChangeTable& table)
{
    return std::unique_ptr<StageOperator>(std::make_unique<TableChanges>(stage, table));
}

}  // namespace foreshard::sql
