#include "engine/query/operator/aggregate_operator.h"

#include "engine/common/model/rows/key_hash.h"
#include "engine/query/operator/distinct_sketch.h"
#include "engine/query/state/keyed_frame.h"
#include "engine/query/operator/quantile_sketch.h"
#include "engine/query/operator/sections.h"

#include <algorithm>
#include <cmath>
#include <cstring>
#include <limits>

namespace foreshard {
namespace {

constexpr double kNone = std::numeric_limits<double>::quiet_NaN();

// a * b exactly, as far as a double's exponents reach (T. J. Dekker, 1971).
void addProduct(ExactSum& sum, double a, double b)
{
    const double product = a * b;
    sum.add(product);
    if (std::isfinite(product)) sum.add(std::fma(a, b, -product));
}

// Of a sample. The squares around the mean are summed without rounding, so a mean far from 0 costs
// no digits.
double deviation(const ExactSum& sum, ExactSum squares, double count)
{
    if (!std::isfinite(squares.value())) return squares.value();
    const double mean = sum.value() / count;
    addProduct(squares, -2 * mean, sum.value());
    addProduct(squares, -2 * mean, sum.rest());
    const double square = mean * mean;
    addProduct(squares, count, square);
    addProduct(squares, count, std::fma(mean, mean, -square));
    // The rounding of the mean itself.
    ExactSum off = sum;
    addProduct(off, -count, mean);
    addProduct(squares, -off.value(), off.value() / count);
    return std::sqrt(std::max(0.0, squares.value()) / (count - 1));
}

// A first or last text: the offset of its record, and the text.
struct Told {
    explicit Told(BytesView section)
        : known(section.size() >= sizeof(Offset)),
          offset(known ? loadNumber<Offset>(section.data()) : 0),
          text(known ? section.substr(sizeof(Offset)) : BytesView{})
    {
    }
    bool known;
    Offset offset;
    BytesView text;
};

// Of the fixed part, in words.
std::size_t wordsOf(AggregateFunction function)
{
    switch (function) {
        case AggregateFunction::kCount:
        case AggregateFunction::kMin:
        case AggregateFunction::kMax:
            return 1;
        case AggregateFunction::kSum:
        case AggregateFunction::kAvg:
            return 3;  // how many, and the sum
        case AggregateFunction::kStddev:
            return 5;  // and the sum of the squares
        case AggregateFunction::kFirst:
        case AggregateFunction::kLast:
        case AggregateFunction::kDistinct:
        case AggregateFunction::kQuantile:
            break;
    }
    return 0;
}

std::size_t sectionsOf(AggregateFunction function)
{
    const bool none = function == AggregateFunction::kCount || function == AggregateFunction::kMin
                      || function == AggregateFunction::kMax;
    return none ? 0 : function == AggregateFunction::kStddev ? 2 : 1;
}

}  // namespace

AggregateOperator::AggregateOperator(const AggregateList& list) : numbers_(list.numbers.size())
{
    for (const AggregateCall& call : list.calls) {
        parts_.push_back({call, initial_.size(), sections_});
        columns_.push_back(call.name);
        const bool extreme =
            call.function == AggregateFunction::kMin || call.function == AggregateFunction::kMax;
        for (std::size_t word = wordsOf(call.function); word > 0; --word)
            appendNumber(initial_, extreme ? kNone : 0.0);
        sections_ += sectionsOf(call.function);
    }
    if (initial_.empty()) appendNumber(initial_, 0.0);
}

void AggregateOperator::apply(const KeyState& state, const RecordView& record, Emitter* out) const
{
    add(state, ViewRecord(record));
    if (out == nullptr) return;
    std::vector<Cell> row;
    result(state.view(), row);
    out->emit(row);
}

void AggregateOperator::applyNumber(const KeyState& state, const Part& part, double number) const
{
    if (part.call.function == AggregateFunction::kStddev) {
        const double square = number * number;
        sumOf(part, 1).add(state, square);
        if (std::isfinite(square)) sumOf(part, 1).add(state, std::fma(number, number, -square));
        addOne(state.fixed() + part.at);
        return sumOf(part).add(state, number);
    }
    const BytesView section = sectionOf(state.rest(), part.section);
    if (!section.empty()) {
        char* const there = sectionToWrite(state.restToWrite(), part.section);
        if (QuantileSketch::addInPlace(there, section.size(), number)) return;
    }
    QuantileSketch sketch(section);
    sketch.add(number);
    setSection(state.restToWrite(), sections_, part.section, sketch.bytes());
}

void AggregateOperator::applyText(const KeyState& state, const Part& part, Offset offset,
                                  BytesView text) const
{
    const BytesView section = sectionOf(state.rest(), part.section);
    if (part.call.function == AggregateFunction::kDistinct) {
        const std::uint64_t hash = textHash(text);
        if (DistinctSketch::has(section, hash)) return;
        DistinctSketch sketch(section);
        sketch.add(hash);
        setSection(state.restToWrite(), sections_, part.section, sketch.bytes());
        return;
    }
    const Told told(section);
    const bool first = part.call.function == AggregateFunction::kFirst;
    if (told.known && (first ? told.offset <= offset : told.offset > offset)) return;
    Bytes next;
    appendNumber(next, offset);
    next.append(text);
    setSection(state.restToWrite(), sections_, part.section, next);
}

void AggregateOperator::merge(const KeyState& state, const KeyStateView& other) const
{
    for (const Part& part : parts_) {
        char* const at = state.fixed() + part.at;
        const char* const theirs = other.fixed + part.at;
        const BytesView section =
            other.rest.empty() ? other.rest : sectionOf(other.rest, part.section);
        switch (part.call.function) {
            case AggregateFunction::kStddev:
                sumOf(part, 1).merge(state, other);
                [[fallthrough]];
            case AggregateFunction::kSum:
            case AggregateFunction::kAvg:
                sumOf(part).merge(state, other);
                [[fallthrough]];
            case AggregateFunction::kCount:
                storeNumber(at, loadNumber<std::uint64_t>(at) + loadNumber<std::uint64_t>(theirs));
                break;
            case AggregateFunction::kMin:
            case AggregateFunction::kMax:
                if (const auto best = loadNumber<double>(theirs); !std::isnan(best))
                    storeNumber(at, better(part.call.function, loadNumber<double>(at), best));
                break;
            case AggregateFunction::kFirst:
            case AggregateFunction::kLast:
                if (const Told told(section); told.known)
                    applyText(state, part, told.offset, told.text);
                break;
            case AggregateFunction::kDistinct: {
                DistinctSketch sketch(sectionOf(state.rest(), part.section));
                sketch.add(DistinctSketch(section));
                setSection(state.restToWrite(), sections_, part.section, sketch.bytes());
                break;
            }
            case AggregateFunction::kQuantile: {
                QuantileSketch sketch(sectionOf(state.rest(), part.section));
                sketch.add(QuantileSketch(section));
                setSection(state.restToWrite(), sections_, part.section, sketch.bytes());
                break;
            }
        }
    }
}

Cell AggregateOperator::cellOf(const KeyStateView& state, const Part& part) const
{
    const char* const at = state.fixed + part.at;
    const BytesView section = state.rest.empty() ? state.rest : sectionOf(state.rest, part.section);
    const auto count = [at] { return loadNumber<std::uint64_t>(at); };
    switch (part.call.function) {
        case AggregateFunction::kCount:
            return count();
        case AggregateFunction::kSum:
            if (count() == 0) return {};
            return sumOf(part).value(state);
        case AggregateFunction::kAvg:
            if (count() == 0) return {};
            return Number{sumOf(part).value(state).value / static_cast<double>(count()), true};
        case AggregateFunction::kStddev:
            if (count() < 2) return {};
            return Number{deviation(sumOf(part).doubles(state), sumOf(part, 1).doubles(state),
                                    static_cast<double>(count())),
                          true};
        case AggregateFunction::kMin:
        case AggregateFunction::kMax: {
            const auto best = loadNumber<double>(at);
            if (std::isnan(best)) return {};
            if (part.call.ofTime) return EventTime{std::llround(best)};
            return Number{best};
        }
        case AggregateFunction::kFirst:
        case AggregateFunction::kLast: {
            const Told told(section);
            return told.known ? Cell(told.text) : Cell{};
        }
        case AggregateFunction::kDistinct:
            return DistinctSketch(section).count();
        case AggregateFunction::kQuantile:
            if (section.empty()) return {};
            return Number{QuantileSketch(section).valueAt(part.call.quantile), true};
    }
    return {};
}

void AggregateOperator::result(const KeyStateView& state, std::vector<Cell>& row) const
{
    row.clear();
    appendResult(state, row);
}

void AggregateOperator::appendResult(const KeyStateView& state, std::vector<Cell>& row) const
{
    for (const Part& part : parts_)
        row.push_back(cellOf(state, part));
}

Status AggregateOperator::check(const KeyStateView& state) const
{
    const Error damaged{Errc::kCorrupt, "serialized state has an impossible entry"};
    if (!areSections(state.rest, sections_)) return damaged;
    for (const Part& part : parts_) {
        const BytesView section = sectionOf(state.rest, part.section);
        switch (part.call.function) {
            case AggregateFunction::kStddev:
                FS_TRY_STATUS(sumOf(part, 1).check(state));
                [[fallthrough]];
            case AggregateFunction::kSum:
            case AggregateFunction::kAvg:
                FS_TRY_STATUS(sumOf(part).check(state));
                break;
            case AggregateFunction::kFirst:
            case AggregateFunction::kLast:
                if (!section.empty() && section.size() < sizeof(Offset)) return damaged;
                break;
            case AggregateFunction::kDistinct:
                if (!DistinctSketch::isSketch(section)) return damaged;
                break;
            case AggregateFunction::kQuantile:
                if (!QuantileSketch::isSketch(section)) return damaged;
                break;
            default:
                break;
        }
    }
    return {};
}

}  // namespace foreshard
