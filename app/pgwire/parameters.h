#pragma once
// The parameters $1, $2 ... of a prepared statement. Each becomes one literal token, so a value is
// never read as SQL. Pure.
#include "app/pgwire/words.h"

namespace foreshard::pg {

struct Parameter {
    std::int64_t oid = 0;
    bool isDeclared = false;                // otherwise the value adapts, like a quoted literal
    std::optional<std::string> value = {};  // in the text form
};
using Parameters = std::vector<Parameter>;

// Adds the parameters that the client has not declared, with the types that their context suggests.
Status inferParameters(const Tokens& statement, const std::vector<sql::Output>& views,
                       Parameters& parameters);
Result<Tokens> withParameters(Tokens statement, const Parameters& parameters);

}  // namespace foreshard::pg
