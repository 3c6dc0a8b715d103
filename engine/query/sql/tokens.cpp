#include "engine/query/sql/tokens.h"

#include "engine/query/pipeline/sql_state.h"

#include <algorithm>

namespace foreshard::sql::planner {
namespace {

constexpr std::size_t kInsertTokensMax = 1'000'000;

// A backslash in E'...' only protects the next character; PostgreSQL's parser decodes the rest.
std::string contentOf(std::string_view written, std::size_t opening)
{
    const std::size_t closing = written.front() == '$' ? opening : 1;
    const std::string_view inner = written.substr(opening, written.size() - opening - closing);
    if (written.front() == '$') return std::string(inner);
    std::string content;
    for (std::size_t at = 0; at < inner.size(); ++at) {
        if (inner[at] == written.back() || (opening > 1 && inner[at] == '\\')) ++at;
        content += inner[at];
    }
    return content;
}

Token::Kind tokenKindOf(SqlLexeme::Kind kind)
{
    switch (kind) {
        case SqlLexeme::Kind::kWord:
            return Token::Kind::kWord;
        case SqlLexeme::Kind::kNumber:
            return Token::Kind::kNumber;
        case SqlLexeme::Kind::kParameter:
            return Token::Kind::kParameter;
        case SqlLexeme::Kind::kString:
            return Token::Kind::kString;
        case SqlLexeme::Kind::kQuotedName:
            return Token::Kind::kQuotedName;
        case SqlLexeme::Kind::kSpace:
        case SqlLexeme::Kind::kComment:
        case SqlLexeme::Kind::kSymbol:
            break;
    }
    return Token::Kind::kSymbol;
}

class StatementReader {
public:
    StatementReader(std::string_view text, bool allowsParameters)
        : rest_(text), allowsParameters_(allowsParameters)
    {
        constexpr std::string_view kByteOrderMark = "\xEF\xBB\xBF";
        if (rest_.starts_with(kByteOrderMark)) rest_.remove_prefix(kByteOrderMark.size());
    }

    bool done() const { return rest_.empty(); }

    Status readStatement(Tokens& tokens)
    {
        int depth = 0;
        do {
            FS_TRY(Token token, next());
            const std::size_t limit =
                isClientInsert(tokens) ? kInsertTokensMax : kStatementTokensMax;
            if (tokens.size() > limit)
                return tooLargeAt(tokens.front().at, "the statement", limit, "tokens");
            if (token.is(")") || token.is("]")) --depth;
            token.depth = depth;
            if (token.is("(") || token.is("[")) ++depth;
            tokens.push_back(std::move(token));
        } while (tokens.back().kind != Token::Kind::kEnd);
        return {};
    }

    // Its rows are read without the parser.
    bool isClientInsert(const Tokens& tokens) const
    {
        return allowsParameters_ && !tokens.empty() && tokens.front().is("insert");
    }

    bool beginsWithClientInsert() const
    {
        Result<Token> first = StatementReader(*this).next();
        return first.ok() && isClientInsert({std::move(*first)});
    }

private:
    std::string_view take(std::size_t bytes)
    {
        const std::string_view taken = rest_.substr(0, bytes);
        rest_.remove_prefix(taken.size());
        for (const char c : taken) {
            if (c == '\n')
                at_ = {at_.line + 1, 1};
            else if ((c & 0xC0) != 0x80)
                ++at_.column;
        }
        return taken;
    }

    Status skipSpaceAndComments()
    {
        while (!done()) {
            const SqlLexeme lexeme = firstSqlLexeme(rest_);
            if (lexeme.kind != SqlLexeme::Kind::kSpace && lexeme.kind != SqlLexeme::Kind::kComment)
                break;
            if (rest_.starts_with("/*+")) return refusedAt(at_, "a hint", "remove it");
            if (lexeme.unclosed > 0) return unclosed("comment", "*/");
            take(lexeme.length);
        }
        return {};
    }

    Result<Token> next()
    {
        const std::size_t before = rest_.size();
        FS_TRY_STATUS(skipSpaceAndComments());
        Token token{.at = at_, .afterSpace = rest_.size() != before};
        if (done() || rest_.front() == ';')
            take(1);
        else
            FS_TRY_STATUS(read(token));
        if (token.sql.contains('\0'))
            return invalidAt(token.at, "the SQL has a zero byte: save it as UTF-8");
        if (token.isName() && token.text.size() > kNameBytesMax)
            return tooLargeAt(token.at, "the name", kNameBytesMax, "bytes");
        return token;
    }

    Status read(Token& token)
    {
        const SqlLexeme lexeme = firstSqlLexeme(rest_);
        const char first = rest_.front();
        token.kind = tokenKindOf(lexeme.kind);
        if (lexeme.opening == 0) {
            if (first == '$' && !(allowsParameters_ && token.kind == Token::Kind::kParameter))
                return refusedAt(at_, "a numbered parameter", "write its name or its value");
            token.sql = token.text = take(lexeme.length);
            return {};
        }
        if (lexeme.unclosed > 0)
            return unclosed("quote", first == '$' ? rest_.substr(0, lexeme.opening)
                                                  : rest_.substr(lexeme.opening - 1, 1));
        token.sql = take(lexeme.length);
        token.text = contentOf(token.sql, lexeme.opening);
        if (first == '`' || first == '$')
            token.sql = inQuotes(token.text, first == '`' ? '"' : '\'');
        return {};
    }

    Error unclosed(const std::string& what, std::string_view closing) const
    {
        return withState(
            SqlState::kSyntaxError,
            invalidAt(at_, "the " + what + " does not end: close it with " + std::string(closing)));
    }

    std::string_view rest_;
    bool allowsParameters_;
    TextPosition at_{1, 1};
};

}  // namespace

Status splitStatements(std::string_view text, std::vector<Tokens>& statements,
                       bool allowsParameters)
{
    for (StatementReader reader(text, allowsParameters); !reader.done();) {
        if (text.size() > kTextBytesMax && statements.empty() && !reader.beginsWithClientInsert())
            return tooLargeAt({1, 1}, "the SQL", kTextBytesMax, "bytes");
        FS_TRY_STATUS(reader.readStatement(statements.emplace_back()));
        if (statements.back().size() == 1) statements.pop_back();
    }
    return {};
}

std::size_t closingToken(const Tokens& tokens, std::size_t open)
{
    FS_CHECK(!tokens.empty());
    std::size_t i = open + 1;
    while (i < tokens.size() && tokens[i].depth > tokens[open].depth)
        ++i;
    return std::min(i, tokens.size() - 1);
}

}  // namespace foreshard::sql::planner
