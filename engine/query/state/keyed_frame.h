#pragma once
// What a built-in operator is given of a frame: its columns, and the state of each data record's
// key. An operator writes its logic once, for a `Record` that is a ColumnRecord or a ViewRecord.
// Pure.
#include "engine/common/model/job/job.h"
#include "engine/common/model/rows/more_values.h"
#include "engine/common/model/rows/record_columns.h"
#include "engine/query/state/key_table.h"

#include <span>

namespace foreshard {

struct KeyedFrame {
    const RecordColumns& records;
    std::span<const std::uint32_t> rows;  // the data records, in order
    std::span<KeyEntry* const> entries;   // of each of them
    // Set by the operator: the index into `rows` that the rows it emits belong to.
    std::size_t current = 0;
    // Set by an AggregateOperator that runs alone: by how many bytes the keys' rests have grown.
    std::ptrdiff_t grownBytes = 0;

    std::size_t size() const { return rows.size(); }
    KeyState state(std::size_t i) const { return {entries[i]->fixed(), entries[i]->rest}; }
};

inline bool toDecimal(double value, Decimal& out)
{
    const std::optional<Decimal> decimal = decimalOf(value);
    if (decimal) out = *decimal;
    return decimal.has_value();
}

class ColumnRecord {
public:
    ColumnRecord(const RecordColumns& records, std::size_t row) : records_(records), row_(row) {}

    Offset offset() const { return records_.offset(row_); }
    std::int64_t eventTimeMs() const { return records_.eventTimes[row_]; }
    std::int64_t streamTimeMs() const { return records_.streamTimes[row_]; }
    std::uint8_t source() const { return records_.sources[row_]; }
    BytesView key() const { return records_.keys[row_]; }
    BytesView line() const { return records_.line(row_); }
    // NaN: the record has none.
    double number(std::size_t field) const
    {
        return field < records_.numbers.size() ? records_.numbers[field][row_]
                                               : records_.number(field, row_);
    }
    // False: the number is to be summed as a double. REQUIRES: the record has it.
    bool decimal(std::size_t field, Decimal& out) const
    {
        if (!records_.decimals) return false;
        if (field >= records_.numbers.size() || records_.numbers[field].holdsDoubles())
            return toDecimal(number(field), out);
        out = {records_.numbers[field].cells()[row_], records_.numbers[field].scale()};
        return true;
    }
    std::optional<BytesView> text(std::size_t numberCount, std::size_t field) const
    {
        return records_.text(numberCount, field, row_);
    }

private:
    const RecordColumns& records_;
    std::size_t row_;
};

class ViewRecord {
public:
    explicit ViewRecord(const RecordView& record) : record_(record) {}

    Offset offset() const { return record_.offset; }
    std::int64_t eventTimeMs() const { return record_.eventTimeMs; }
    std::int64_t streamTimeMs() const { return record_.streamTimeMs; }
    std::uint8_t source() const { return record_.source; }
    BytesView key() const { return record_.key; }
    BytesView line() const { return lineOf(record_); }
    double number(std::size_t field) const { return numberOf(record_, field); }
    bool decimal(std::size_t field, Decimal& out) const
    {
        return record_.decimals && toDecimal(number(field), out);
    }
    std::optional<BytesView> text(std::size_t numberCount, std::size_t field) const
    {
        return textIn(record_.moreValues, numberCount, field);
    }

private:
    const RecordView& record_;
};

// Gives `Derived` both entry points of a KeyedOperator from its template applyRecord(), without a
// virtual call for each record of a frame.
template <class Derived, class Base>
class FrameOperator : public Base {
public:
    template <class Layout>
    FrameOperator(const OperatorPlan& plan, const Layout& layout) : Base(plan, layout)
    {
    }

    void apply(const KeyState& state, const RecordView& record, Emitter* out) const final
    {
        self().applyRecord(state, ViewRecord(record), out);
    }
    bool takesFrames() const final { return true; }
    void applyFrame(KeyedFrame& frame, Emitter* out) const final
    {
        for (frame.current = 0; frame.current < frame.size(); ++frame.current) {
            const KeyState state = frame.state(frame.current);
            const ColumnRecord record(frame.records, frame.rows[frame.current]);
            for (std::int64_t ms = 0; (ms = self().wakeAt(state.view())) <= record.streamTimeMs();)
                self().onTime(state, ms, out);
            self().applyRecord(state, record, out);
        }
    }

private:
    const Derived& self() const { return static_cast<const Derived&>(*this); }
};

}  // namespace foreshard
