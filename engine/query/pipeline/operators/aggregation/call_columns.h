#pragma once
// CallColumns holds the accumulators of all groups that one frame changes, as one column for each
// call. Counts, integer sums and extremes are plain arrays, which one typed loop updates.
#include "engine/query/pipeline/operators/aggregation/accumulator.h"

namespace foreshard::sql {

class CallColumn {
public:
    virtual ~CallColumn() = default;
    // Takes one stored accumulator from the front of each of `stored` that is not empty.
    virtual void merge(std::span<BytesView> stored, RowList groupOf) = 0;
    // As Accumulator::add(). REQUIRES: the call accepts these rows.
    virtual void add(const RowBatch& batch, RowList rows, RowList groupOfRow) = 0;
    // These three go through all groups. write() advances the pointers.
    virtual void appendResults(Column& out, ValueContext& values) const = 0;
    virtual void measure(std::span<std::size_t> sizes) = 0;
    virtual void write(std::span<char*> to) const = 0;
    // Null if the column is a plain array.
    virtual Accumulator* accumulatorOf(std::size_t /*group*/) { return nullptr; }
};

class CallColumns {
public:
    // `retracts`: extremes then have an Accumulator for each group.
    CallColumns(const Accumulators& empty, std::size_t groups, bool retracts);

    std::size_t size() const { return columns_.size(); }
    CallColumn& operator[](std::size_t call) { return *columns_[call]; }

    // Adds stored[i] to the group groupOf[i]. Empty bytes stand for no rows.
    void merge(std::vector<BytesView> stored, RowList groupOf);
    // The size of each group's stored form.
    std::vector<std::size_t> measure();
    // REQUIRES: each has room for what measure() has returned since the last change.
    void write(std::vector<char*> to) const;

private:
    std::vector<std::unique_ptr<CallColumn>> columns_;
    std::size_t groups_;
};

// Those of `rows` that the call accepts. The result may point into `kept`.
RowList acceptedRows(const Accumulator& call, const RowBatch& batch, RowList rows,
                     std::vector<std::uint32_t>& kept);

}  // namespace foreshard::sql
