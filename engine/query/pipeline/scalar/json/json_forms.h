#pragma once
// The texts that JSONB values and arrays are stored as. Malformed JSON is safe, but gives any text.
#include "engine/common/base/bytes.h"

#include <optional>

namespace foreshard::sql::json {

// As PostgreSQL prints JSONB, but numbers have no trailing zeros, so that equal values have equal
// texts. Members are sorted, and the last one of a name counts.
void appendCanonical(Bytes& out, BytesView value);
// Without the white space between tokens.
void appendCompact(Bytes& out, BytesView value);
// Converts PostgreSQL's {1,"a b",NULL} to JSON. Nothing: the text is not in that form.
std::optional<Bytes> arrayOfLiteral(BytesView text);
// The same, but as in PostgreSQL, NULL may have any letter case, and a backslash also escapes
// outside of quotes. Stored plans depend on the results of the former.
std::optional<Bytes> arrayOfPostgresLiteral(BytesView text);

}  // namespace foreshard::sql::json
