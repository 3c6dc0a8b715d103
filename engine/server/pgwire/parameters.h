#pragma once
// The parameters $1, $2 ... of a prepared statement. Each becomes one literal token, so a value is
// never read as SQL. Pure.
#include "engine/server/pgwire/words.h"

namespace foreshard::pg {

struct Parameter {
    std::int64_t oid = 0;
    bool isDeclared = false;  // otherwise a value of another type adapts, like a quoted literal
    std::optional<std::string> value = {};  // in the text form
};
using Parameters = std::vector<Parameter>;

// Adds those that the client has not declared, without a type.
Status addParameters(const Tokens& statement, Parameters& parameters);
// The kind is kNull while a parameter has no type.
std::vector<sql::DataType> typesOfParameters(const Parameters& parameters);
// For describing a statement in which some parameter must not be NULL.
Parameters withSampleValues(Parameters parameters);
Result<Tokens> withParameters(Tokens statement, const Parameters& parameters);

}  // namespace foreshard::pg
