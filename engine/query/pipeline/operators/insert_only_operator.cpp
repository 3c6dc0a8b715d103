// Emits each row of an insert-only table once, even if the table is copied again, and reports rows
// that have changed or vanished. See FORMAT.md.
#include "engine/query/pipeline/operators/aggregation/key_groups.h"
#include "engine/query/pipeline/operators/change_bucket.h"
#include "engine/query/pipeline/operators/operator_kinds.h"
#include "engine/query/pipeline/operators/table_digest.h"
#include "engine/query/pipeline/steps/debezium_events.h"

#include <utility>

namespace foreshard::sql {
namespace {

// Counts the rows of a bucket, or of one key. Each truncation begins a generation.
struct RowCensus {
    static RowCensus take(NumberReader& in)
    {
        return {in.take<std::int64_t>(), in.take<std::int64_t>(), in.take<std::int64_t>()};
    }
    Bytes encode() const
    {
        Bytes out;
        for (const std::int64_t number : {generation, emitted, present})
            appendNumber(out, number);
        return out;
    }

    std::int64_t generation = 0;
    std::int64_t emitted = 0;
    std::int64_t present = 0;  // those of them that this generation has had
};

// The changes of one bucket in one frame.
class BucketInsertions {
public:
    BucketInsertions(const ChangeTable& table, const Fields& columns, const RowBatch& rows,
                     std::size_t firstRow, StageWork& work)
        : table_(table),
          columns_(columns),
          rows_(rows),
          work_(work),
          bucket_(work, rows.slots[firstRow], changeAt(rows, firstRow).bucket),
          stored_(bucket_.note(BucketNote::kHistory))
    {
        NumberReader in(stored_);
        census_ = RowCensus::take(in);
        reportedLoss_ = in.take<std::int64_t>();
    }

    void apply(std::size_t row)
    {
        const RowChange change = changeAt(rows_, row);
        bucket_.setOrigin(rows_.origins[row]);
        if (change.kind == ChangeKind::kTruncate)
            census_ = {census_.generation + 1, census_.emitted};
        if (change.kind == ChangeKind::kSnapshotEnd) checkLoss();
        if (!change.isForTable()) insert(row, change);
    }

    void finish()
    {
        Bytes note = census_.encode();
        appendNumber(note, reportedLoss_);
        if (note != stored_) bucket_.setNote(BucketNote::kHistory, 0, note);
    }

private:
    void checkLoss()
    {
        const std::int64_t loss = census_.emitted - census_.present;
        if (loss > std::exchange(reportedLoss_, loss))
            fault("rows are missing after a truncation or a new copy");
    }

    void insert(std::size_t row, const RowChange& change)
    {
        const bool hasKey = !table_.key.empty();
        Bytes key;
        beginKey(key, rows_.slots[row], 0);
        packRow(rows_, row, hasKey ? table_.key : *table_.fixedColumns, key);
        KeyEntry& entry = work_.state.open(key, keyHash(key));
        NumberReader in(EntryStore::bytes(entry));
        RowCensus own = RowCensus::take(in);
        const Bytes known(own.emitted > 0 ? in.rest() : BytesView());
        const Bytes hashes = hasKey ? checkValues(row, change, known) : Bytes();
        if (own.generation != census_.generation) own = {census_.generation, own.emitted};
        if (hasKey && own.present > 0) return;
        ++census_.present;
        if (++own.present > own.emitted) {
            ++own.emitted;
            emit(row, change);
        }
        EntryStore::bytesToWrite(entry) = own.encode() + hashes;
    }

    // Returns the hashes of the values that the key is emitted with. `known` is empty for a new
    // key.
    Bytes checkValues(std::size_t row, const RowChange& change, const Bytes& known)
    {
        Bytes hashes;
        NumberReader before(known);
        for (const std::size_t i : *table_.fixedColumns) {
            const std::uint64_t hash = hashOfCell(rows_, row, i);
            appendNumber(hashes, hash);
            const bool isOmitted = i < change.unchanged.size() && change.unchanged[i] == '1';
            if (!known.empty() && before.take<std::uint64_t>() != hash && !isOmitted)
                fault("column " + columns_[i].name + " of a row has changed");
        }
        return known.empty() ? hashes : known;
    }

    void emit(std::size_t row, const RowChange& change)
    {
        ++census_.emitted;
        if (change.nonFinite > 0)
            work_.values.errors.add("NaN or infinity in table " + table_.name);
        for (std::size_t i = 0; i < columns_.size(); ++i)
            work_.out.columns[i].append(rows_.columns[i], row);
        work_.out.columns.back().appendNull();
        work_.out.endRow(false, rows_.origins[row], rows_.slots[row]);
    }

    void fault(const std::string& cause)
    {
        bucket_.emitFault("table " + table_.name
                          + " cannot apply a change: " + insertOnlyFault(cause));
    }

    const ChangeTable& table_;
    const Fields& columns_;
    const RowBatch& rows_;
    StageWork& work_;
    ChangeBucket bucket_;
    Bytes stored_;
    RowCensus census_;
    std::int64_t reportedLoss_ = 0;
};

class InsertOnlyTable final : public StageOperator {
public:
    InsertOnlyTable(const Stage& stage, ChangeTable table)
        : table_(std::move(table)), columns_(stage.emitted.begin(), stage.emitted.end() - 1)
    {
    }

    void apply(std::span<RowBatch> sides, StageWork& work) const override
    {
        FS_CHECK(sides.size() == 1);
        const RowBatch& rows = sides.front();
        const KeyGroups buckets(rows, {rows.columns.size() - 1}, 0);
        for (std::size_t i = 0; i < buckets.size(); ++i) {
            BucketInsertions insertions(table_, columns_, rows, buckets.rows(i).front(), work);
            for (const std::uint32_t row : buckets.rows(i))
                insertions.apply(row);
            insertions.finish();
        }
    }

private:
    ChangeTable table_;
    Fields columns_;
};

}  // namespace

RowDigest digestOfInsertedRow(BytesView entry)
{
    NumberReader in(entry);
    return {RowCensus::take(in).emitted, Bytes(in.rest())};
}

MadeOperator makeInsertOnlyOperator(const Stage& stage, const ChangeTable& table)
{
    return std::unique_ptr<StageOperator>(std::make_unique<InsertOnlyTable>(stage, table));
}

}  // namespace foreshard::sql
