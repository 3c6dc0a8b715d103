#pragma once
// Reads and writes statements as tokens, for those that the planner does not know. Pure.
#include "engine/common/model/job/sql_lexer.h"
#include "engine/query/pipeline/sql_state.h"
#include "engine/server/pgwire/names.h"

namespace foreshard::catalog {

using pg::Token;
using pg::Tokens;
using pg::Words;
using sql::SqlState;

Error errorAt(const Token& token, SqlState state, const std::string& problem,
              const std::string& advice);

// Borrows the tokens.
class StatementReader {
public:
    explicit StatementReader(const Tokens& tokens) : tokens_(tokens) {}

    const Token& peek(std::size_t ahead = 0) const { return pg::tokenAt(tokens_, next_ + ahead); }
    bool isAtEnd() const { return next_ + 1 >= tokens_.size(); }
    // Takes all of the words, or none.
    bool accept(Words words);
    Status expect(Words words);
    Status expectEnd() const;
    Error unexpected(const std::string& wanted) const;

    Result<std::string> name();
    Result<std::vector<std::string>> dottedName();
    // (a, b)
    Result<std::vector<std::string>> nameList();
    // What is between the next pair of parentheses.
    Result<Tokens> parenthesized();
    // Up to the first of the words outside parentheses, or to the end.
    Tokens takeUntil(Words words);

private:
    const Tokens& tokens_;
    std::size_t next_ = 0;
};

// Joins fixed text and a client's tokens, which keep their positions for errors.
class QueryWriter {
public:
    explicit QueryWriter(TextPosition at) : at_(at) {}

    // REQUIRES: the text is valid as tokens.
    QueryWriter& operator<<(const std::string& text);
    QueryWriter& operator<<(const Tokens& tokens);
    Tokens take();

private:
    TextPosition at_;
    Tokens tokens_;
};

// At the commas outside parentheses. None for an empty list.
std::vector<Tokens> splitAtCommas(const Tokens& list);
// Without comments.
std::string textOf(const Tokens& tokens);
// REQUIRES: the text is from textOf().
Tokens tokensOf(const std::string& text);
// a, "B"
std::string namesText(const std::vector<std::string>& names);

}  // namespace foreshard::catalog
