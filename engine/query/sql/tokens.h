#pragma once
// Splits SQL into tokens. A token keeps its position and spelling when its SQL is rewritten.
#include "engine/common/model/job/sql_lexer.h"
#include "engine/query/sql/problem.h"

namespace foreshard::sql::planner {

struct Token {
    enum class Kind : std::uint8_t {
        kWord,
        kQuotedName,
        kString,
        kNumber,
        kSymbol,     // one character
        kParameter,  // $1
        kEnd
    };
    Kind kind = Kind::kEnd;
    std::string text = {};  // without quotes
    std::string sql = {};   // what PostgreSQL's parser gets
    TextPosition at = {};
    int depth = 0;  // of the parentheses and brackets around it
    bool afterSpace = false;

    bool is(std::string_view word) const
    {
        return (kind == Kind::kWord || kind == Kind::kSymbol) && sameName(text, word);
    }
    bool isName() const { return kind == Kind::kWord || kind == Kind::kQuotedName; }
};

// One statement. Its last token is of kind kEnd.
using Tokens = std::vector<Token>;

// After an error, `statements` has the tokens before it.
Status splitStatements(std::string_view text, std::vector<Tokens>& statements,
                       bool allowsParameters = false);
// The token that closes the parenthesis at `open`, or the last one.
std::size_t closingToken(const Tokens& tokens, std::size_t open);

}  // namespace foreshard::sql::planner
