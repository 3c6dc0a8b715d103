#pragma once
// Keeps what `--agg` asks for of every key: counts, exact sums, extremes, the first and the last
// text, and sketches. All but first and last do not depend on the order of the records, and none on
// the number of shards. Pure.
#include "engine/common/model/job/aggregates.h"
#include "engine/query/state/keyed_operator.h"
#include "engine/query/operator/stored_sum.h"

#include <cmath>
#include <cstddef>
#include <memory>
#include <string>
#include <vector>

namespace foreshard {

class AggregateOperator final : public KeyedOperator {
public:
    explicit AggregateOperator(const AggregateList& list);

    const std::vector<std::string>& columns() const override { return columns_; }
    BytesView initial() const override { return initial_; }
    void apply(const KeyState& state, const RecordView& record, Emitter* out) const override;
    bool takesFrames() const override { return true; }
    void applyFrame(KeyedFrame& frame, Emitter* out) const override;
    // apply() without a row, for either Record of keyed_frame.h.
    template <class Record>
    void add(const KeyState& state, const Record& record) const
    {
        for (const Part& part : parts_)
            addTo(state, part, record);
    }
    void merge(const KeyState& state, const KeyStateView& other) const override;
    void result(const KeyStateView& state, std::vector<Cell>& row) const override;
    void appendResult(const KeyStateView& state, std::vector<Cell>& row) const;
    Status check(const KeyStateView& state) const override;

private:
    // A function, and where its state is.
    struct Part {
        AggregateCall call;
        std::size_t at = 0;       // of its first byte in the fixed part
        std::size_t section = 0;  // the first of those it has in the rest
    };

    template <class Record>
    [[gnu::always_inline]] void addTo(const KeyState& state, const Part& part,
                                      const Record& record) const
    {
        char* const at = state.fixed() + part.at;
        const AggregateFunction function = part.call.function;
        if (takesText(function)) {
            if (const auto text = record.text(numbers_, part.call.field))
                applyText(state, part, record.offset(), *text);
            return;
        }
        if (function == AggregateFunction::kCount) {
            if (!part.call.countsField || record.text(numbers_, part.call.field)) addOne(at);
            return;
        }
        const double number =
            part.call.ofTime ? eventTimeFor(part.call, record) : record.number(part.call.field);
        if (std::isnan(number)) return;
        if (function == AggregateFunction::kMin || function == AggregateFunction::kMax)
            return storeNumber(at, better(function, loadNumber<double>(at), number));
        if (function != AggregateFunction::kSum && function != AggregateFunction::kAvg)
            return applyNumber(state, part, number);
        addOne(at);
        Decimal decimal;
        if (!record.decimal(part.call.field, decimal)) return sumOf(part).add(state, number);
        if (!sumOf(part).addInPlace(state.fixed(), billionthsOf(decimal)))
            sumOf(part).add(state, billionthsOf(decimal));
    }
    // NaN: the record does not count.
    template <class Record>
    static double eventTimeFor(const AggregateCall& call, const Record& record)
    {
        const bool skipped = (call.timeMayBeUnknown && record.eventTimeMs() == 0)
                             || (call.filtered && std::isnan(record.number(call.field)));
        return skipped ? std::nan("") : static_cast<double>(record.eventTimeMs());
    }
    static void addOne(char* at) { storeNumber(at, loadNumber<std::uint64_t>(at) + 1); }
    // The extreme of the two; `best` is a NaN while there is none.
    static double better(AggregateFunction function, double best, double value)
    {
        const bool keeps = function == AggregateFunction::kMin ? best <= value : best >= value;
        return keeps ? best : value;
    }
    // The sum of the values; with `index` 1 that of their squares.
    StoredSum sumOf(const Part& part, std::size_t index = 0) const
    {
        return StoredSum(
            {part.at + (1 + 2 * index) * sizeof(double), part.section + index, sections_});
    }

    void applyRun(KeyedFrame& frame, std::size_t first) const;
    // Of stddev and quantile.
    void applyNumber(const KeyState& state, const Part& part, double number) const;
    void applyText(const KeyState& state, const Part& part, Offset offset, BytesView text) const;
    Cell cellOf(const KeyStateView& state, const Part& part) const;

    std::vector<Part> parts_;
    std::vector<std::string> columns_;
    Bytes initial_;
    std::size_t sections_ = 0;
    std::size_t numbers_ = 0;  // that a record has
};

}  // namespace foreshard
