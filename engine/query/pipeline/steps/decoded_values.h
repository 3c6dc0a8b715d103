#pragma once
// Avro and Protobuf values are stored in one form, whatever a table declares. This converts that
// form to the other column types that the value fits. Pure.
#include "engine/common/base/byte_arena.h"
#include "engine/query/pipeline/row_batch.h"

namespace foreshard::sql {

bool usesSchemaRegistry(BytesView sourceUri);

// Tries the `invalid` rows of `texts` again, and removes those that it could store in `column`.
void readDecodedValues(std::span<const BytesView> texts, std::vector<std::size_t>& invalid,
                       Column& column, ByteArena& arena);

}  // namespace foreshard::sql
