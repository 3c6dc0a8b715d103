#pragma once
// The values of Parquet columns in the text forms that the engine reads. Pure.
#include "engine/common/base/byte_arena.h"
#include "engine/connectors/format/declared_fields.h"
#include "engine/connectors/parquet/parquet_library.h"

#include <span>

namespace foreshard {

// Impala and older writers store strings as plain binary, so the declared type decides.
void applyDeclaredTypes(ParquetColumns& columns, const std::vector<DeclaredField>& declared);

// The size of the values in the rows [first, end), which is their texts and one byte each.
std::size_t valueBytesOf(const ParquetColumns& columns, std::size_t first, std::size_t end);

// On one line.
void appendValueJson(Bytes& out, const ParquetColumn& column, std::size_t row);

// A JSON object and a line feed.
void appendRowJson(Bytes& out, const ParquetColumns& columns, std::size_t row);

// Sets `to` to the fields that the JSON parser would find in appendValueJson(), for one row per
// path from `first` on. Rows that need that parser become kSlow. `keepsQuotes`: see JsonRules.
void readColumnTexts(const ParquetColumn& column, std::size_t first, bool keepsQuotes,
                     std::span<RowPath> paths, BytesView* to, ByteArena& arena);

}  // namespace foreshard
