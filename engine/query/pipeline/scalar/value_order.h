#pragma once
// The order of values, as bytes that compare alike. Operators store these bytes in their state.
#include "engine/common/base/bytes.h"
#include "engine/query/pipeline/data_type.h"

namespace foreshard::sql {

constexpr std::uint64_t sortableCell(std::int64_t cell, DataType type)
{
    return static_cast<std::uint64_t>(
        type.kind == TypeKind::kDouble && cell < 0 ? ~cell : cell ^ kNullCell);
}

// No result is a prefix of another. Arrays are ordered by their elements and a ROW by its members,
// with NULL last. REQUIRES: type.isText(), and the text is not NULL.
void appendOrderedText(Bytes& out, BytesView text, DataType type);

// These two are negative, zero or positive, as the results of appendOrderedText() compare.
int compareInOwnOrder(BytesView a, BytesView b, DataType type);
inline int compareTexts(BytesView a, BytesView b, DataType type)
{
    return type.hasOwnOrder() ? compareInOwnOrder(a, b, type) : a.compare(b);
}

}  // namespace foreshard::sql
