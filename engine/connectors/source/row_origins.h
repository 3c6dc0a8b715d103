#pragma once
// RowOrigins says which file and line each record of a batch is from, where the batch mixes files.
// The table is stored before the batch's cursor (FORMAT.md). Pure.
#include "engine/common/base/bytes.h"
#include "engine/common/base/ids.h"

#include <optional>
#include <string>
#include <vector>

namespace foreshard {

// Consecutive rows of one file or source.
struct RowOrigin {
    std::uint64_t number = 0;  // the same for all rows of the file
    std::string name;          // empty: the stream has only one
    std::uint64_t lines = 0;   // of the file before these rows
};

struct RowOrigins {
    std::vector<RowOrigin> origins;
    std::vector<std::uint32_t> ofRow;  // indexes into `origins`; empty: RecordView::source does
};

// The cursor for a batch that starts at offset `first`.
Bytes withRowOrigins(BytesView cursor, const RowOrigins& rows, Offset first);
// The part of any cursor that its source reads.
BytesView withoutRowOrigins(BytesView cursor);
// Nothing: the cursor does not describe the records [first, end).
std::optional<RowOrigins> rowOriginsIn(BytesView cursor, Offset first, Offset end);

}  // namespace foreshard
