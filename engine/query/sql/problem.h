#pragma once
// The compiler's errors and limits. A message begins with "LINE:COLUMN: ".
#include "engine/common/base/letter_case.h"
#include "engine/query/sql/compile.h"

namespace foreshard::sql::planner {

inline constexpr std::size_t kTextBytesMax = 1U << 20U;
inline constexpr std::size_t kStatementTokensMax = 10'000;
inline constexpr std::size_t kNameBytesMax = 63;
inline constexpr std::size_t kSyntaxDepthMax = 100;
inline constexpr std::size_t kExpressionTermsMax = 10'000;
inline constexpr std::size_t kRowColumnsMax = 1000;
inline constexpr std::size_t kOperationsMax = 20'000;
inline constexpr std::size_t kNestedOperationsMax = 500;  // from a table to an output
inline constexpr std::size_t kUnionInputsMax = 256;

// Gives a position to an error of another module.
Error located(TextPosition at, const Error& error);
Error invalidAt(TextPosition at, const std::string& problem);
// "WHAT is not supported: ADVICE"
Error refusedAt(TextPosition at, const std::string& what, const std::string& advice);
// "WHAT has more than LIMIT UNITS: ..."
Error tooLargeAt(TextPosition at, const std::string& what, std::size_t limit,
                 const std::string& units);

template <class T>
Result<T> located(TextPosition at, Result<T> result)
{
    if (!result.ok()) return located(at, result.error());
    return result;
}

inline Status located(TextPosition at, const Status& status)
{
    return status.ok() ? status : Status(located(at, status.error()));
}

// Separated by commas.
std::string listText(const std::vector<std::string>& items);

}  // namespace foreshard::sql::planner
