#include "engine/query/pipeline/operators/aggregation/accumulator.h"

#include "engine/query/operator/stored_sum.h"
#include "engine/query/pipeline/scalar/value_order.h"
#include "engine/query/pipeline/sql_state.h"

#include <cmath>

namespace foreshard::sql {
namespace {

void appendSized(Bytes& out, BytesView bytes)
{
    appendNumber(out, static_cast<std::uint32_t>(bytes.size()));
    out += bytes;
}

BytesView takeSized(NumberReader& reader) { return reader.takeBytes(reader.take<std::uint32_t>()); }

void addProduct(ExactSum& sum, double a, double b)
{
    const double product = a * b;
    sum.add(product);
    sum.add(std::fma(a, b, -product));
}

// count * squares - sum * sum, whose terms nearly cancel.
double scaledVariance(double count, const ExactSum& sum, const ExactSum& squares)
{
    ExactSum difference;
    addProduct(difference, count, squares.value());
    addProduct(difference, count, squares.rest());
    for (const double a : {sum.value(), sum.rest()})
        for (const double b : {sum.value(), sum.rest()})
            addProduct(difference, -a, b);
    return difference.value() < 0 ? 0 : difference.value();
}

}  // namespace

Accumulator::Accumulator(const Aggregation& call, const Fields& input)
    : call_(&call),
      reduction_(reductionOf(call.function).value_or(Reduction::kCount)),
      type_(call.arguments.empty() ? DataType{} : input[call.arguments[0]].type)
{
    if (reduction_ == Reduction::kCount || reduction_ >= Reduction::kLag) return;
    if (reduction_ >= Reduction::kMin && reduction_ <= Reduction::kLast)
        storage_ = type_.isText() ? Storage::kText : Storage::kCell;
    else if (reduction_ <= Reduction::kAvg && type_.kind != TypeKind::kDouble)
        storage_ = type_.isText() ? Storage::kNumericSum : Storage::kIntegerSum;
    else if (call.function != standardAggregate(call.function))
        storage_ = Storage::kDecimalsAndDoubles;
    else
        storage_ = Storage::kDoubleSums;
}

void Accumulator::reset()
{
    count_ = 0;
    integers_ = 0;
    if (storage_ == Storage::kNumericSum) numerics_ = {};
    if (sumsDoubles()) doubles_ = squares_ = {};
}

bool Accumulator::prefers(std::partial_ordering order) const
{
    if (count_ == 0 || reduction_ == Reduction::kLast) return true;
    return reduction_ == Reduction::kMin ? std::is_lt(order)
                                         : reduction_ == Reduction::kMax && std::is_gt(order);
}

void Accumulator::addDouble(double value, double weight)
{
    doubles_.add(weight * value);
    if (reduction_ < Reduction::kVarPop) return;
    if (std::isfinite(value * value)) return addProduct(squares_, weight * value, value);
    // The sum is out of range too, but unlike infinity this can be retracted.
    squares_.add(weight * std::numeric_limits<double>::max());
    squares_.add(weight * std::numeric_limits<double>::max());
}

void Accumulator::addDecimalOrDouble(double value, std::int64_t weight)
{
    if (const std::optional<Decimal> decimal = decimalOf(value))
        integers_ += billionthsOf(*decimal) * weight;
    else
        addDouble(value, static_cast<double>(weight));
}

void Accumulator::addCell(std::int64_t cell, std::int64_t weight)
{
    const bool isDouble = type_.kind == TypeKind::kDouble;
    if (storage_ == Storage::kIntegerSum)
        integers_ += WideSum{cell} * weight;
    else if (storage_ == Storage::kDoubleSums)
        addDouble(isDouble ? doubleOfCell(cell) : static_cast<double>(cell),
                  static_cast<double>(weight));
    else if (storage_ == Storage::kDecimalsAndDoubles)
        addDecimalOrDouble(doubleOfCell(cell), weight);
    else if (isDouble ? prefers(doubleOfCell(cell) <=> doubleOfCell(cell_))
                      : prefers(cell <=> cell_))
        cell_ = cell;
    count_ += weight;
}

void Accumulator::addText(BytesView text, std::int64_t weight)
{
    if (storage_ == Storage::kText) {
        if (prefers((isExtreme() && count_ != 0 ? compareTexts(text, text_, type_) : 0) <=> 0))
            text_ = text;
    } else if (storage_ == Storage::kNumericSum) {
        const Numeric value = Numeric::load(text, type_);
        numerics_ = numerics_ + (weight < 0 ? -value : value);
    } else if (storage_ == Storage::kDoubleSums) {
        addDouble(Numeric::load(text, type_).toDouble(), static_cast<double>(weight));
    }
    count_ += weight;
}

void Accumulator::add(const RowBatch& batch, RowList rows, std::int64_t sign)
{
    const auto weightOf = [&batch, sign](std::uint32_t row) {
        return batch.retracts[row] != 0 ? -sign : sign;
    };
    if (storage_ == Storage::kCount) {
        std::int64_t added = 0;
        for (const std::uint32_t row : rows)
            added += accepts(batch, row) ? weightOf(row) : 0;
        count_ += added;
        return;
    }
    const Column& column = batch.columns[call_->arguments[0]];
    for (const std::uint32_t row : rows) {
        if (!accepts(batch, row)) continue;
        type_.isText() ? addText(column.texts[row], weightOf(row))
                       : addCell(column.cells[row], weightOf(row));
    }
}

void Accumulator::addPacked(BytesView value, std::int64_t weight)
{
    NumberReader reader(value);
    type_.isText() ? addText(takeSized(reader), weight)
                   : addCell(reader.take<std::int64_t>(), weight);
}

[[gnu::flatten]] void Accumulator::merge(NumberReader& stored)
{
    const auto count = stored.take<std::int64_t>();
    if (count == 0) return;
    if (storage_ == Storage::kCell) return addCell(stored.take<std::int64_t>(), 1);
    if (storage_ == Storage::kText) return addText(takeSized(stored), 1);
    count_ += count;
    if (storage_ == Storage::kNumericSum) {
        const auto scale = stored.take<std::uint16_t>();
        const bool isNegative = stored.take<std::uint8_t>() != 0;
        const BigInteger digits = BigInteger::ofBytes(takeSized(stored));
        numerics_ = numerics_ + Numeric{isNegative ? -digits : digits, scale};
    }
    if (sumsIntegers()) {
        integers_ += stored.take<std::uint64_t>();
        integers_ += stored.take<std::int64_t>() * (WideSum{1} << 64U);
    }
    if (!sumsDoubles()) return;
    for (ExactSum* const sum : {&doubles_, &squares_}) {
        const auto value = stored.take<double>();
        const Result<ExactSum> other = ExactSum::unpack(value, takeSized(stored));
        sum->add(other.ok() ? *other : ExactSum(std::nan("")));
    }
}

void Accumulator::store(Bytes& out) const
{
    const bool keepsOne = storage_ == Storage::kCell || storage_ == Storage::kText;
    appendNumber(out, keepsOne ? std::min<std::int64_t>(count_, 1) : count_);
    if (count_ == 0) return;
    if (storage_ == Storage::kCell) appendNumber(out, cell_);
    if (storage_ == Storage::kText) appendSized(out, text_);
    if (storage_ == Storage::kNumericSum) {
        appendNumber(out, static_cast<std::uint16_t>(numerics_.scale));
        appendNumber(out, static_cast<std::uint8_t>(numerics_.digits.sign() < 0));
        Bytes digits;
        numerics_.digits.appendBytes(digits);
        appendSized(out, digits);
    }
    if (sumsIntegers()) {
        appendNumber(out, static_cast<std::uint64_t>(integers_));
        appendNumber(out, static_cast<std::int64_t>(integers_ >> 64U));
    }
    if (!sumsDoubles()) return;
    for (const ExactSum* const sum : {&doubles_, &squares_}) {
        appendNumber(out, sum->value());
        appendSized(out, sum->packRest());
    }
}

double Accumulator::total() const
{
    if (storage_ == Storage::kDecimalsAndDoubles) return totalOfSum(doubles_, integers_).value;
    return sumsIntegers() ? static_cast<double>(integers_) : doubles_.value();
}

double Accumulator::statistic() const
{
    using enum Reduction;
    const auto count = static_cast<double>(count_);
    const double unit = type_.scale == 0 || type_.isText() ? 1 : std::pow(10.0, type_.scale);
    const double sum = total();
    if (reduction_ <= kAvg) return reduction_ == kSum ? sum : sum / (count * unit);
    const double freedom = reduction_ == kVarPop || reduction_ == kStddevPop ? count : count - 1;
    const double variance =
        scaledVariance(count, doubles_, squares_) / (count * freedom * unit * unit);
    return reduction_ >= kStddevPop ? std::sqrt(variance) : variance;
}

bool Accumulator::appendNumericResult(Column& out, ValueContext& values) const
{
    Numeric value = sumsIntegers() ? Numeric{BigInteger(integers_), type_.scale} : numerics_;
    // The scale of a quotient must not depend on rows that were retracted.
    if (reduction_ == Reduction::kAvg)
        value = (type_.scale == kAnyScale ? value.trimmed() : value) / Numeric{BigInteger(count_)};
    Bytes stored;
    if (!value.store(call_->type, stored)) return false;
    out.texts.push_back(values.keep(stored));
    return true;
}

void Accumulator::appendResult(Column& out, ValueContext& values) const
{
    if (storage_ == Storage::kCount) return out.cells.push_back(count_);
    const bool ofSample = reduction_ == Reduction::kVarSamp || reduction_ == Reduction::kStddevSamp;
    if (count_ < (ofSample ? 2 : 1)) return out.appendNull();
    if (storage_ == Storage::kText) return out.texts.push_back(values.keep(text_));
    if (storage_ == Storage::kCell) return out.cells.push_back(cell_);
    if (call_->type.kind == TypeKind::kDouble) {
        if (const double value = statistic(); std::isfinite(value))
            return out.cells.push_back(cellOfDouble(value));
    } else if (call_->type.kind == TypeKind::kNumeric) {
        if (appendNumericResult(out, values)) return;
    } else {
        const WideSum value = reduction_ == Reduction::kAvg ? integers_ / count_ : integers_;
        if (value > kNullCell && value <= INT64_MAX)
            return out.cells.push_back(static_cast<std::int64_t>(value));
    }
    values.errors.add(call_->function + " is out of range for " + nameOf(call_->type.kind),
                      SqlState::kOutOfRange);
    values.failedResults.push_back(static_cast<std::uint32_t>(out.cells.size() + out.texts.size()));
    out.appendNull();
}

Accumulators::Accumulators(const std::vector<Aggregation>& calls, const Fields& input)
{
    for (const Aggregation& call : calls)
        all_.emplace_back(call, input);
}

Status Accumulators::check(const std::vector<Aggregation>& calls, const Fields& input, bool over)
{
    for (const Aggregation& call : calls) {
        std::vector<DataType> arguments;
        for (const std::size_t column : call.arguments)
            arguments.emplace_back(input.at(column).type).digits = 0;
        const Result<DataType> type = aggregateType(call.function, arguments, call.distinct, over);
        if (!type.ok()) return type.error();
        // The result of a sum depends on digits that no plan stores, and before version 6 an
        // average was a DOUBLE.
        const bool mayDiffer =
            type->kind == TypeKind::kNumeric && arguments[0].kind == TypeKind::kDecimal
            && call.type.kind
                   == (reductionOf(call.function) == Reduction::kSum ? TypeKind::kDecimal
                                                                     : TypeKind::kDouble);
        const Reduction reduction = *reductionOf(call.function);
        const bool collectsWrongly = call.collects ? over || reduction < Reduction::kPercentile
                                                         || reduction > Reduction::kLast
                                                   : alwaysCollects(reduction);
        if ((type->kind != call.type.kind && !mayDiffer) || collectsWrongly)
            return Error{Errc::kCorrupt,
                         call.function
                             + " has the wrong result type: the job's plan is damaged: run the "
                               "job again with --reprocess "
                               "(replaces the sinks' rows)"};
    }
    return {};
}

void Accumulators::load(BytesView stored)
{
    for (Accumulator& one : all_)
        one.reset();
    merge(stored);
}

void Accumulators::merge(BytesView stored)
{
    if (stored.empty()) return;
    NumberReader reader(stored);
    for (Accumulator& one : all_)
        one.merge(reader);
}

void Accumulators::store(Bytes& out) const
{
    for (const Accumulator& one : all_)
        one.store(out);
}

void Accumulators::appendResults(RowBatch& out, ValueContext& values) const
{
    Column* column = out.columns.data() + out.columns.size() - all_.size();
    for (const Accumulator& one : all_)
        one.appendResult(*column++, values);
}

}  // namespace foreshard::sql
