#pragma once
// Tells the rows of a stage apart by input, kind of change and size. Nodes measure what each class
// costs, so the edge can price rows before a node has seen them. Pure.
#include "engine/common/model/rows/record_cost.h"
#include "engine/query/pipeline/row_batch.h"

namespace foreshard::sql {

struct RowClass {
    std::uint16_t stage = 0;  // from 1
    std::uint8_t input = 0;
    bool retracts = false;
    std::size_t textBytes = 0;  // of one such row
    std::uint32_t rows = 0;

    RecordClass id() const;
    // Index into ShardTick::types: small rows, small retractions, medium rows and large rows.
    std::size_t bucket() const;
    // Of one row. A new size is priced from the nearest known one. 0: there is none.
    double nanosIn(const CostTable& costs) const;
};

// Estimated from a sample of `rows`; the counts add up to their number. No `rows`: all of the
// batch.
std::vector<RowClass> classifyRows(std::uint32_t stage, std::size_t input, const RowBatch& batch,
                                   std::optional<RowList> rows = {});

}  // namespace foreshard::sql
