#pragma once
// Finds the parts of a JSON value as views of its text, without building a tree or recursing.
// Malformed text is safe, but only Validator detects it.
#include "engine/connectors/format/json/json_items.h"
#include "engine/connectors/format/json/json_scan.h"
#include "engine/query/pipeline/scalar/kernel.h"

namespace foreshard::sql::json {

using Items = JsonItems;

// These return NULL if there is no such part. A negative index counts from the end.
BytesView member(BytesView object, BytesView name, ValueContext& context);
BytesView element(BytesView array, std::int64_t index);
std::int64_t itemCount(BytesView container);

// A string without quotes and escapes, NULL for null, and any other value as it is.
BytesView textOf(BytesView value, ValueContext& context);
void appendValue(Bytes& out, const Operand& values, std::size_t row);

class Validator {
public:
    // The value without surrounding white space; NULL if the text is not JSON.
    BytesView valueOf(BytesView text);

private:
    JsonScan scan_{std::vector<std::string>()};
    Bytes line_;
};

}  // namespace foreshard::sql::json
