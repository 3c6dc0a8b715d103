// The half of AggregateOperator that takes whole frames: one typed loop for each function.
#include "engine/operator/aggregate_operator.h"
#include "engine/operator/keyed_frame.h"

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

void sumDecimals(KeyedFrame& frame, std::span<char* const> fixed, const NumberColumn& column,
                 std::size_t countAt, const StoredSum& sum)
{
    const std::int64_t unit = kPowersOfTen[kDecimalScaleMax - column.scale()];
    for (std::size_t i = 0; i < fixed.size(); ++i) {
        const std::int64_t digits = column.cells()[frame.rows[i]];
        if (digits == NumberColumn::kNull) continue;
        increment(fixed[i] + countAt);
        const Billionths value = Billionths{digits} * unit;
        if (sum.addInPlace(fixed[i], value)) continue;
        changeRest(frame, i, [&](const KeyState& state) { sum.add(state, value); });
    }
}

// An extreme is a NaN while there is none, and so is a missing value.
template <class Keeps>
void keepExtremes(std::span<char* const> fixed, std::span<const double> values, std::size_t at,
                  Keeps keeps)
{
    for (std::size_t i = 0; i < fixed.size(); ++i) {
        const auto best = loadNumber<std::uint64_t>(fixed[i] + at);
        const bool kept = keeps(std::bit_cast<double>(best), values[i]) | std::isnan(values[i]);
        const std::uint64_t mask = 0 - std::uint64_t{kept};
        storeNumber(fixed[i] + at,
                    (best & mask) | (std::bit_cast<std::uint64_t>(values[i]) & ~mask));
    }
}

}  // namespace

void AggregateOperator::applyFrame(KeyedFrame& frame, Emitter* out) const
{
    if (out == nullptr) return applyColumns(frame);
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

void AggregateOperator::applyColumns(KeyedFrame& frame) const
{
    const RecordColumns& records = frame.records;
    std::vector<char*> fixed(frame.size());
    for (std::size_t i = 0; i < frame.size(); ++i)
        fixed[i] = frame.entries[i]->fixed();
    std::vector<double> values;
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
        if (function == AggregateFunction::kCount) {
            for (char* const words : fixed)
                increment(words + part.at);
        } else if (sums && column != nullptr && records.decimals && !column->holdsDoubles()) {
            sumDecimals(frame, fixed, *column, part.at, sumOf(part));
        } else if (extreme && column != nullptr) {
            values.resize(frame.size());
            for (std::size_t i = 0; valuesOf != field && i < frame.size(); ++i)
                values[i] = (*column)[frame.rows[i]];
            valuesOf = field;
            if (function == AggregateFunction::kMin)
                keepExtremes(fixed, values, part.at, std::less_equal<>());
            else
                keepExtremes(fixed, values, part.at, std::greater_equal<>());
        } else {
            for (std::size_t i = 0; i < frame.size(); ++i) {
                const ColumnRecord record(records, frame.rows[i]);
                changeRest(frame, i, [&](const KeyState& state) { addTo(state, part, record); });
            }
        }
    }
}

}  // namespace foreshard
