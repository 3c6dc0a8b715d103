#pragma once
// Accumulator is the running value of one aggregate call. Sums are exact, so they depend neither on
// the order of the rows nor on rows that were retracted. See FORMAT.md for the stored form.
#include "engine/common/wire/little_endian.h"
#include "engine/query/pipeline/operators/aggregation/aggregate_calls.h"
#include "engine/query/pipeline/row_batch.h"
#include "engine/query/pipeline/scalar/numeric.h"
#include "engine/query/pipeline/value_context.h"
#include "engine/query/state/exact_sum.h"

namespace foreshard::sql {

class Accumulator {
public:
    __extension__ using WideSum = __int128;
    enum class Storage : std::uint8_t {
        kCount,
        kCell,
        kText,
        kIntegerSum,
        kNumericSum,
        kDoubleSums,
        kDecimalsAndDoubles  // short decimals as billionths in `integers_`, the rest as doubles
    };

    // The call must outlive it. REQUIRES: aggregateType() accepts the call.
    Accumulator(const Aggregation& call, const Fields& input);

    const Aggregation& call() const { return *call_; }
    Reduction reduction() const { return reduction_; }
    Storage storage() const { return storage_; }
    bool isExtreme() const
    {
        return reduction_ == Reduction::kMin || reduction_ == Reduction::kMax;
    }

    // Whether the row passes the filter and has an argument.
    bool accepts(const RowBatch& batch, std::size_t row) const
    {
        return (!call_->filter || batch.columns[*call_->filter].cells[row] == 1)
               && (call_->arguments.empty() || !batch.columns[call_->arguments[0]].isNullAt(row));
    }
    void reset();
    // Adds or retracts the rows that it accepts. Only counts and sums can be retracted.
    void add(const RowBatch& batch, RowList rows, std::int64_t sign = 1);
    // One argument, as packRow() writes it.
    void addPacked(BytesView value, std::int64_t weight = 1);
    // REQUIRES: the storage is kIntegerSum.
    void setSum(std::int64_t count, WideSum sum)
    {
        count_ = count;
        integers_ = sum;
    }
    // Adds the stored accumulator of later rows.
    void merge(NumberReader& stored);
    void store(Bytes& out) const;
    void appendResult(Column& out, ValueContext& values) const;

private:
    bool sumsIntegers() const
    {
        return storage_ == Storage::kIntegerSum || storage_ == Storage::kDecimalsAndDoubles;
    }
    bool sumsDoubles() const { return storage_ >= Storage::kDoubleSums; }
    void addCell(std::int64_t cell, std::int64_t weight);
    void addText(BytesView text, std::int64_t weight);
    void addDouble(double value, double weight);
    void addDecimalOrDouble(double value, std::int64_t weight);
    // `order`: how the new value compares with the kept one.
    bool prefers(std::partial_ordering order) const;
    double total() const;
    double statistic() const;
    bool appendNumericResult(Column& out, ValueContext& values) const;

    const Aggregation* call_;
    Reduction reduction_;
    DataType type_;  // of the argument
    Storage storage_ = Storage::kCount;
    std::int64_t count_ = 0;
    std::int64_t cell_ = 0;
    WideSum integers_ = 0;
    Numeric numerics_;
    ExactSum doubles_;
    ExactSum squares_;
    Bytes text_;
};

// The calls of one operator. Each frame works on a copy.
class Accumulators {
public:
    // `calls` must outlive it.
    Accumulators(const std::vector<Aggregation>& calls, const Fields& input);
    static Status check(const std::vector<Aggregation>& calls, const Fields& input, bool over);

    std::size_t size() const { return all_.size(); }
    Accumulator& operator[](std::size_t call) { return all_[call]; }
    const Accumulator& operator[](std::size_t call) const { return all_[call]; }

    // Empty bytes stand for no rows.
    void load(BytesView stored);
    void merge(BytesView stored);
    void store(Bytes& out) const;
    // To the last columns of the batch.
    void appendResults(RowBatch& out, ValueContext& values) const;

private:
    std::vector<Accumulator> all_;
};

}  // namespace foreshard::sql
