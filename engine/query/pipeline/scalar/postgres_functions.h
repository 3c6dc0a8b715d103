#pragma once
// The internal functions with which the dialect postgresql replaces calls of the dialect flink.
#include "engine/query/pipeline/scalar/function_table.h"

namespace foreshard::sql {

void addPostgresFunctions(FunctionTable& table);
void addJsonbFunctions(FunctionTable& table);

// Bytes in PostgreSQL's order. A JSONB type has this order if it has a TypeDetail.
void appendOrderedJsonb(Bytes& out, BytesView value);
// POSIX counts the offset in "+05:30" and "UTC+2" westwards. Names of zones stay as they are.
std::string withOppositeOffset(std::string zone);

}  // namespace foreshard::sql
