#pragma once
// Helpers for reading statements as tokens, without the parser. Pure.
#include "engine/common/base/letter_case.h"
#include "engine/common/model/job/sql_lexer.h"
#include "engine/query/sql/tokens.h"

#include <algorithm>

namespace foreshard::pg {

using sql::planner::closingToken;
using sql::planner::Token;
using sql::planner::Tokens;
using Words = std::initializer_list<std::string_view>;

// The end token for any index out of range, including 0 - 1.
inline const Token& tokenAt(const Tokens& tokens, std::size_t i)
{
    return tokens[std::min(i, tokens.size() - 1)];
}

inline bool isAnyOf(const Token& token, Words words)
{
    return std::ranges::any_of(words, [&](std::string_view word) { return token.is(word); });
}

// In lower case, unless it is quoted.
inline std::string objectName(const Token& token)
{
    return token.kind == Token::Kind::kQuotedName ? token.text : lowerCase(token.text);
}

// The first of the words from `i` on at that depth, or else the end of the enclosing parentheses.
inline std::size_t findWord(const Tokens& tokens, std::size_t i, Words words)
{
    const int depth = tokenAt(tokens, i).depth;
    while (i + 1 < tokens.size() && tokens[i].depth >= depth
           && (tokens[i].depth > depth || !isAnyOf(tokens[i], words)))
        ++i;
    return std::min(i, tokens.size() - 1);
}

inline bool mentions(const Tokens& tokens, std::string_view name)
{
    return std::ranges::any_of(
        tokens, [&](const Token& token) { return token.isName() && sameName(token.text, name); });
}

// The tokens [first, end) as a statement.
inline Tokens statementOf(const Tokens& tokens, std::size_t first, std::size_t end = SIZE_MAX)
{
    Tokens part;
    for (std::size_t i = first; i < std::min(end, tokens.size() - 1); ++i)
        part.emplace_back(tokens[i]).depth -= tokens[first].depth;
    part.push_back({.at = tokenAt(tokens, end).at});
    return part;
}

}  // namespace foreshard::pg
