#pragma once
// Copies chosen rows of several batches into one, a column at a time. Pure.
#include "engine/common/model/rows/record_columns.h"

#include <cstdint>
#include <span>

namespace foreshard {

struct PickedRow {
    std::uint32_t batch = 0;
    std::uint32_t row = 0;
};

// Sets all columns of `out` but its raw bytes and offsets. It copies views, not bytes. REQUIRES:
// `out` has one row for each of `picks`, and those columns are empty.
void gatherFields(std::span<const RecordColumns* const> batches, std::span<const PickedRow> picks,
                  RecordColumns& out);

}  // namespace foreshard
