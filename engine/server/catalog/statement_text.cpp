#include "engine/server/catalog/statement_text.h"

#include "engine/common/base/letter_case.h"

namespace foreshard::catalog {

Error errorAt(const Token& token, SqlState state, const std::string& problem,
              const std::string& advice)
{
    return sql::withState(state, sql::planner::invalidAt(token.at, problem).withAdvice(advice));
}

bool StatementReader::accept(Words words)
{
    std::size_t ahead = 0;
    for (const std::string_view word : words)
        if (!peek(ahead++).is(word)) return false;
    next_ += ahead;
    return true;
}

Status StatementReader::expect(Words words)
{
    if (accept(words)) return {};
    std::string text;
    for (const std::string_view word : words)
        text.append(text.empty() ? "" : " ").append(word);
    return unexpected(upperCase(text));
}

Status StatementReader::expectEnd() const
{
    return isAtEnd() ? Status{} : unexpected("nothing more");
}

// A misplaced string may be a password.
Error StatementReader::unexpected(const std::string& wanted) const
{
    const std::string found = isAtEnd()                             ? "the end"
                              : peek().kind == Token::Kind::kString ? "a string"
                                                                    : '\'' + peek().text + '\'';
    return errorAt(peek(), SqlState::kSyntaxError, "syntax error at " + found, "write " + wanted);
}

Result<std::string> StatementReader::name()
{
    if (!peek().isName() || peek().text.empty()) return unexpected("a name");
    return pg::objectName(tokens_[next_++]);
}

Result<std::vector<std::string>> StatementReader::dottedName()
{
    std::vector<std::string> parts;
    do {
        FS_TRY(parts.emplace_back(), name());
    } while (accept({"."}));
    return parts;
}

Result<std::vector<std::string>> StatementReader::nameList()
{
    FS_TRY_STATUS(expect({"("}));
    std::vector<std::string> names;
    do {
        FS_TRY(names.emplace_back(), name());
    } while (accept({","}));
    FS_TRY_STATUS(expect({")"}));
    return names;
}

Result<Tokens> StatementReader::parenthesized()
{
    FS_TRY_STATUS(expect({"("}));
    const std::size_t first = next_;
    next_ = pg::closingToken(tokens_, first - 1);
    Tokens inner = pg::statementOf(tokens_, first, next_);
    FS_TRY_STATUS(expect({")"}));
    return inner;
}

Tokens StatementReader::takeUntil(Words words)
{
    const std::size_t first = next_;
    next_ = pg::findWord(tokens_, first, words);
    // IS DISTINCT FROM
    while (peek().is("from") && pg::tokenAt(tokens_, next_ - 1).is("distinct"))
        next_ = pg::findWord(tokens_, next_ + 1, words);
    return pg::statementOf(tokens_, first, next_);
}

QueryWriter& QueryWriter::operator<<(const std::string& text)
{
    Tokens tokens = tokensOf(text);
    for (Token& token : tokens)
        token.at = at_;
    return *this << tokens;
}

QueryWriter& QueryWriter::operator<<(const Tokens& tokens)
{
    for (const Token& token : std::span(tokens).first(tokens.size() - 1))
        tokens_.emplace_back(token).afterSpace |= &token == tokens.data();
    return *this;
}

Tokens QueryWriter::take()
{
    int depth = 0;
    for (Token& token : tokens_) {
        if (token.is(")") || token.is("]")) --depth;
        token.depth = depth;
        if (token.is("(") || token.is("[")) ++depth;
    }
    tokens_.push_back({.at = at_});
    return std::exchange(tokens_, {});
}

std::vector<Tokens> splitAtCommas(const Tokens& list)
{
    std::vector<Tokens> items;
    for (std::size_t first = 0; first < list.size() && list.size() > 1;) {
        const std::size_t end = pg::findWord(list, first, {","});
        items.push_back(pg::statementOf(list, first, end));
        first = end + 1;
    }
    return items;
}

std::string textOf(const Tokens& tokens)
{
    constexpr std::size_t kIndentMax = 40;
    std::string text;
    for (std::size_t i = 0; i + 1 < tokens.size(); ++i) {
        const Token& token = tokens[i];
        if (i > 0 && token.afterSpace)
            text += token.at.line > tokens[i - 1].at.line
                        ? '\n' + std::string(std::min(token.at.column - 1, kIndentMax), ' ')
                        : " ";
        text += token.sql;
    }
    return text;
}

Tokens tokensOf(const std::string& text)
{
    std::vector<Tokens> statements;
    if (!sql::planner::splitStatements(text, statements).ok() || statements.empty())
        return Tokens(1);
    return std::move(statements.front());
}

std::string namesText(const std::vector<std::string>& names)
{
    std::vector<std::string> quoted(names.size());
    std::ranges::transform(names, quoted.begin(), pg::quotedName);
    return sql::planner::listText(quoted);
}

}  // namespace foreshard::catalog
