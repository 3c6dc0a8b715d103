#pragma once
// Conversion between 64-bit cells and text.
#include "engine/base/bytes.h"
#include "engine/pipeline/data_type.h"

#include <optional>

namespace foreshard::sql {

// Nothing: the text is not a value of this type. REQUIRES, of both: !type.isText().
std::optional<std::int64_t> parseCell(BytesView text, DataType type);
void appendCellText(Bytes& out, std::int64_t cell, DataType type);
// "DECIMAL(18, 2)"
std::string typeText(DataType type);

}  // namespace foreshard::sql
