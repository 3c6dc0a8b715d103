#pragma once
// Finds the rows with which a stored row of a star join has been joined.
#include "engine/job/archive/stored_rows.h"

namespace foreshard {

struct StarPartners {
    std::vector<StoredRow> rows;  // at most one of each other side
    bool isComplete = false;      // the join has emitted a row for them
};

// Of `rows`, which belong to one input, the numbers of those that fit the rows found so far.
using FittingRows = std::function<std::vector<std::uint32_t>(
    std::uint32_t input, sql::RowBatch rows, std::span<const StoredRow> found)>;

Result<StarPartners> findStarPartners(const sql::Stage& stage, const StoredRow& row,
                                      StoredRows& stored, const FittingRows& fitting);

}  // namespace foreshard
