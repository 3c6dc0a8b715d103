// The operators that put out records, not aggregates: join, dedup, and the top list of each key.
#include "engine/query/operator/item_operator.h"
#include "engine/query/state/keyed_frame.h"
#include "engine/query/operator/lateness.h"
#include "engine/common/wire/output_codec.h"

#include <algorithm>
#include <bit>
#include <cmath>

namespace foreshard {
namespace {

class RecordOperator : public ItemOperator {
protected:
    using ItemOperator::ItemOperator;

    void addColumns(const std::string& first, std::size_t source)
    {
        columns_.push_back(first);
        for (const SelectedField& field : plan_.selected)
            if (field.source == source) columns_.push_back(field.column);
    }
    // What is put out of a record.
    template <class Record>
    void select(const Record& record, std::size_t source, std::vector<Cell>& row) const
    {
        for (const SelectedField& field : plan_.selected) {
            if (field.source != source) continue;
            const std::optional<BytesView> text =
                field.text == SelectedField::kWholeRecord
                    ? record.line()
                    : record.text(plan_.aggregates.numbers.size(), field.text);
            row.push_back(text ? Cell(*text) : Cell{});
        }
    }
    template <class Record>
    Bytes packSelected(const Record& record, std::size_t source) const
    {
        std::vector<Cell>& cells = scratchRow();
        select(record, source, cells);
        Bytes packed;
        packCells(packed, cells);
        return packed;
    }
    bool isItem(const ItemsView& items, std::size_t list, std::size_t i) const override
    {
        std::vector<Cell> cells;
        const auto own = [list](const SelectedField& field) { return field.source == list; };
        return unpackCells(items.bytes(i), cells)
               && std::ssize(cells)
                      == std::count_if(plan_.selected.begin(), plan_.selected.end(), own);
    }
    template <class Record>
    bool isLate(const Record& record) const
    {
        return record.eventTimeMs() < plan_.watermarkAt(record.streamTimeMs());
    }
    // From a record's time to when no other can come that is near enough to it.
    std::int64_t stay(std::int64_t nowMs) const { return plan_.spanMs + latenessAt(nowMs) + 1; }
    // Forgets the items that have stayed long enough by `ms`, and waits for the next one.
    void expire(const KeyState& state, std::int64_t ms) const
    {
        setTime(state, kWake, kNever);
        for (std::size_t list = 0; list < layout_.lists; ++list) {
            SortedItems items(layout_, state, list);
            items.erase(0, items.from(ms - stay(ms) + 1));
            if (items.size() > 0) bringForward(state, kWake, items.order(0) + stay(ms));
        }
        clearIfSpent(state);
    }
};

// A list for each source; the body of an item says whether it has had a partner. A pair is put out
// with the later of its records (a symmetric join: Wilschut and Apers, 1991).
class Join final : public FrameOperator<Join, RecordOperator> {
public:
    Join(const OperatorPlan& plan, const std::vector<std::string>& sources)
        : FrameOperator(plan, ItemLayout{8, 2, 1})
    {
        addColumns(sources[0] + ".event_time", 0);
        leftColumns_ = columns_.size();
        addColumns(sources[1] + ".event_time", 1);
    }

    template <class Record>
    void applyRecord(const KeyState& state, const Record& record, Emitter* out) const
    {
        const std::int64_t time = record.eventTimeMs();
        const std::size_t side = record.source() == 0 ? 0 : 1;
        const bool isKept = isOuter(side);
        if (isNullKey(plan_, record.key())) return isKept ? putUnmatched(record, out) : void();
        if (isLate(record)) {
            out->put({RowKind::kLate}, {});
            if (!plan_.followsSql()) return;
        }
        SortedItems own(layout_, state, side);
        const std::size_t at = own.from(time + 1);
        own.insert(at, time);
        own.setBytes(at, packSelected(record, side));
        SortedItems others(layout_, state, 1 - side);
        const std::int64_t lastMs = time + (side == 0 ? plan_.join.afterMs : plan_.join.beforeMs);
        for (std::size_t i =
                 others.from(time - (side == 0 ? plan_.join.beforeMs : plan_.join.afterMs));
             i < others.size() && others.order(i) <= lastMs; ++i) {
            *own.bodyToWrite(at) = *others.bodyToWrite(i) = 1;
            std::vector<Cell>& row = scratchRow();
            if (side == 0) append(own, at, row);
            append(others, i, row);
            if (side == 1) append(own, at, row);
            putFinal(out, record.streamTimeMs(), row);
        }
        const std::int64_t expiry = time + stay(record.streamTimeMs());
        if (expiry > record.streamTimeMs()) return bringForward(state, kWake, expiry);
        // The record is too late to wait for a partner.
        if (isKept && *own.body(at) == 0) putUnmatched(record, out);
        own.erase(at, 1);
        clearIfSpent(state);
    }

    void onTime(const KeyState& state, std::int64_t ms, Emitter* out) const override
    {
        // One row a call, however many records have the same time: the engine decides how many fit.
        bool put = false;
        for (const std::size_t side : {0U, 1U}) {
            if (!isOuter(side)) continue;
            SortedItems own(layout_, state, side);
            for (; own.size() > 0 && own.order(0) + stay(ms) <= ms; own.erase(0, 1)) {
                if (*own.body(0) != 0) continue;
                if (std::exchange(put, true)) return;
                std::vector<Cell>& row = scratchRow();
                row.resize(side * leftColumns_);
                append(own, 0, row);
                row.resize(columns_.size());
                putFinal(out, ms, row);
            }
        }
        expire(state, ms);
    }

private:
    bool isOuter(std::size_t side) const { return side == 0 ? plan_.join.left : plan_.join.right; }
    template <class Record>
    void putUnmatched(const Record& record, Emitter* out) const
    {
        std::vector<Cell>& row = scratchRow();
        const std::size_t side = record.source() == 0 ? 0 : 1;
        row.resize(side * leftColumns_);
        row.emplace_back(EventTime{record.eventTimeMs()});
        select(record, side, row);
        row.resize(columns_.size());
        putFinal(out, record.streamTimeMs(), row);
    }
    void append(const ItemsView& items, std::size_t i, std::vector<Cell>& row) const
    {
        row.emplace_back(EventTime{items.order(i)});
        unpackCells(items.bytes(i), row);
    }

    std::size_t leftColumns_ = 0;
};

// The items are the times of the records that have passed.
class Dedup final : public FrameOperator<Dedup, RecordOperator> {
public:
    explicit Dedup(const OperatorPlan& plan) : FrameOperator(plan, ItemLayout{8, 1, 0})
    {
        addColumns("event_time", 0);
    }

    template <class Record>
    void applyRecord(const KeyState& state, const Record& record, Emitter* out) const
    {
        const std::int64_t time = record.eventTimeMs();
        if (!isNullKey(plan_, record.key())) {
            if (isLate(record)) return out->put({RowKind::kLate}, {});
            SortedItems passed(layout_, state);
            const std::size_t i = passed.from(time - plan_.spanMs + 1);
            if (i < passed.size() && passed.order(i) < time + plan_.spanMs)
                return out->put({RowKind::kDropped}, {});
            passed.insert(i, time);
            bringForward(state, kWake, time + stay(record.streamTimeMs()));
        }
        std::vector<Cell>& row = scratchRow();
        row.emplace_back(EventTime{time});
        select(record, 0, row);
        putFinal(out, record.streamTimeMs(), row);
    }
    void onTime(const KeyState& state, std::int64_t ms, Emitter*) const override
    {
        expire(state, ms);
    }

private:
    bool isItem(const ItemsView&, std::size_t, std::size_t) const override { return true; }
};

// The items are the best records, the best first; of equal ones the earlier.
class TopRecords final : public FrameOperator<TopRecords, RecordOperator> {
public:
    explicit TopRecords(const OperatorPlan& plan) : FrameOperator(plan, ItemLayout{8, 1, 0})
    {
        columns_ = {"rank"};
        addColumns(plan.by, 0);
    }

    template <class Record>
    void applyRecord(const KeyState& state, const Record& record, Emitter* out) const
    {
        const double value = record.number(plan_.places.numbers.front());
        if (std::isnan(value)) return;
        const std::int64_t order = ~sortable(std::bit_cast<std::int64_t>(value + 0.0));
        SortedItems best(layout_, state);
        const std::size_t i = best.from(order + 1);
        if (i >= plan_.top) return;
        if (best.size() == plan_.top) best.erase(plan_.top - 1, 1);
        best.insert(i, order);
        best.setBytes(i, packSelected(record, 0));
        if (out != nullptr) out->emit(rowAt(best, i));
    }
    void results(const KeyStateView& state, Emitter& out) const override
    {
        const ItemsView best(layout_, state);
        for (std::size_t i = 0; i < best.size(); ++i)
            out.put({}, rowAt(best, i));
    }

private:
    // The bits of a double, ordered as the doubles are; and back again.
    static std::int64_t sortable(std::int64_t bits) { return bits < 0 ? bits ^ INT64_MAX : bits; }
    static std::vector<Cell> rowAt(const ItemsView& best, std::size_t i)
    {
        std::vector<Cell> row = {std::uint64_t{i + 1},
                                 Number{std::bit_cast<double>(sortable(~best.order(i)))}};
        unpackCells(best.bytes(i), row);
        return row;
    }
};

}  // namespace

std::unique_ptr<KeyedOperator> makeJoin(const OperatorPlan& plan,
                                        const std::vector<std::string>& sources)
{
    return std::make_unique<Join>(plan, sources);
}
std::unique_ptr<KeyedOperator> makeDedup(const OperatorPlan& plan)
{
    return std::make_unique<Dedup>(plan);
}
std::unique_ptr<KeyedOperator> makeTopRecords(const OperatorPlan& plan)
{
    return std::make_unique<TopRecords>(plan);
}

}  // namespace foreshard
