// The half of AggregateOperator that takes whole frames: one typed loop for each function.
#include "engine/query/operator/aggregate_operator.h"
#include "engine/query/state/keyed_frame.h"

#include <algorithm>
#include <array>

namespace foreshard {
namespace {

void increment(char* count) { storeNumber(count, loadNumber<std::uint64_t>(count) + 1); }

// For a change that may resize the key's rest.
template <class Change>
void changeRest(KeyedFrame& frame, std::size_t i, Change change)
{
    const KeyState state = frame.state(i);
    frame.grownBytes -= std::ssize(state.rest());
    change(state);
    frame.grownBytes += std::ssize(state.rest());
}

// Some neighbouring records of a frame, whose states stay in the cache from one function to the
// next. The loops take it by value: their stores could alias anything that they reach by pointer.
struct Run {
    static constexpr std::size_t kRowsMax = 128;

    std::size_t first = 0;  // index into the frame's rows
    const std::uint32_t* rows = nullptr;
    std::span<char* const> fixed;
};

void sumDecimals(KeyedFrame& frame, const Run run, const NumberColumn& column,
                 const std::size_t countAt, const StoredSum sum)
{
    const std::int64_t unit = kPowersOfTen[kDecimalScaleMax - column.scale()];
    column.cells().withReader(frame.records.size(), [=, &frame](auto cellOf) {
        const StoredSum own = sum;
        for (std::size_t i = 0; i < run.fixed.size(); ++i) {
            const std::int64_t digits = cellOf(run.rows[i]);
            if (digits == NumberColumn::kNull) continue;
            char* const fixed = run.fixed[i];
            increment(fixed + countAt);
            const Billionths value = Billionths{digits} * unit;
            if (own.addInPlace(fixed, value)) [[likely]]
                continue;
            changeRest(frame, run.first + i,
                       [sum, value](const KeyState& state) { sum.add(state, value); });
        }
    });
}

// An extreme is a NaN while there is none, and so is a missing value. Extremes rarely change.
template <class Keeps>
void keepExtremes(const Run run, const double* values, std::size_t at, Keeps keeps)
{
    for (std::size_t i = 0; i < run.fixed.size(); ++i) {
        char* const best = run.fixed[i] + at;
        if (!keeps(loadNumber<double>(best), values[i]) && !std::isnan(values[i]))
            storeNumber(best, values[i]);
    }
}

}  // namespace

void AggregateOperator::applyFrame(KeyedFrame& frame, Emitter* out) const
{
    if (out == nullptr) {
        for (std::size_t first = 0; first < frame.size(); first += Run::kRowsMax)
            applyRun(frame, first);
        return;
    }
    // A sink gets the result after each record.
    std::vector<Cell> row;
    for (frame.current = 0; frame.current < frame.size(); ++frame.current) {
        changeRest(frame, frame.current, [&](const KeyState& state) {
            add(state, ColumnRecord(frame.records, frame.rows[frame.current]));
            result(state.view(), row);
        });
        out->emit(row);
    }
}

void AggregateOperator::applyRun(KeyedFrame& frame, std::size_t first) const
{
    const RecordColumns& records = frame.records;
    const std::size_t size = std::min(Run::kRowsMax, frame.size() - first);
    // NOLINTNEXTLINE(cppcoreguidelines-pro-type-member-init): written before it is read
    std::array<char*, Run::kRowsMax> fixed;
    std::ranges::transform(frame.entries.subspan(first, size), fixed.begin(),
                           [](KeyEntry* entry) { return entry->fixed(); });
    const Run run{first, frame.rows.data() + first, {fixed.data(), size}};
    // NOLINTNEXTLINE(cppcoreguidelines-pro-type-member-init): written before it is read
    std::array<double, Run::kRowsMax> values;
    std::size_t valuesOf = SIZE_MAX;  // the field

    for (const Part& part : parts_) {
        const AggregateFunction function = part.call.function;
        const std::size_t field = part.call.field;
        const bool sums =
            function == AggregateFunction::kSum || function == AggregateFunction::kAvg;
        const bool extreme =
            function == AggregateFunction::kMin || function == AggregateFunction::kMax;
        const NumberColumn* const column =
            field < records.numbers.size() ? &records.numbers[field] : nullptr;
        if (function == AggregateFunction::kCount && !part.call.countsField) {
            for (const std::size_t at = part.at; char* const words : run.fixed)
                increment(words + at);
        } else if (sums && column != nullptr && records.decimals && !column->holdsDoubles()) {
            sumDecimals(frame, run, *column, part.at, sumOf(part));
        } else if (extreme && column != nullptr && !part.call.ofTime) {
            if (std::exchange(valuesOf, field) != field)
                for (std::size_t i = 0; i < size; ++i)
                    values[i] = (*column)[run.rows[i]];
            if (function == AggregateFunction::kMin)
                keepExtremes(run, values.data(), part.at, std::less_equal<>());
            else
                keepExtremes(run, values.data(), part.at, std::greater_equal<>());
        } else {
            for (std::size_t i = first; i < first + size; ++i) {
                const ColumnRecord record(records, frame.rows[i]);
                changeRest(frame, i, [&](const KeyState& state) { addTo(state, part, record); });
            }
        }
    }
}

}  // namespace foreshard
