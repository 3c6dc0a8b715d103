#include "engine/query/sql/problem.h"

#include "engine/query/pipeline/sql_state.h"

namespace foreshard::sql::planner {

Error located(TextPosition at, const Error& error)
{
    // A server that cannot describe a table now is no mistake in the SQL, and a restart may help.
    const bool keepsCode = error.code == Errc::kUnsupported || error.code == Errc::kUnavailable;
    return error.withCode(keepsCode ? error.code : Errc::kInvalid)
        .withPosition(at, std::to_string(at.line) + ":" + std::to_string(at.column) + ": ");
}

Error invalidAt(TextPosition at, const std::string& problem)
{
    return located(at, Error{Errc::kInvalid, problem});
}

Error refusedAt(TextPosition at, const std::string& what, const std::string& advice)
{
    return located(at, Error{Errc::kUnsupported, what + " is not supported"}.withAdvice(advice));
}

Error tooLargeAt(TextPosition at, const std::string& what, std::size_t limit,
                 const std::string& units)
{
    return withState(SqlState::kTooComplex,
                     invalidAt(at, what + " has more than " + std::to_string(limit) + " " + units)
                         .withAdvice("shorten it or split it"));
}

std::string listText(const std::vector<std::string>& items)
{
    std::string text;
    for (const std::string& item : items)
        text.append(text.empty() ? "" : ", ").append(item);
    return text;
}

}  // namespace foreshard::sql::planner
