#include "engine/query/sql/tokens.h"

#include "engine/query/pipeline/sql_state.h"

#include <algorithm>

namespace foreshard::sql::planner {
namespace {

constexpr std::size_t kInsertTokensMax = 1'000'000;

bool isDigit(char c) { return c >= '0' && c <= '9'; }

bool isLetter(char c)
{
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_' || (c & 0x80) != 0;
}

class Lexer {
public:
    Lexer(std::string_view text, bool allowsParameters)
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
        Result<Token> first = Lexer(*this).next();
        return first.ok() && isClientInsert({std::move(*first)});
    }

private:
    char peek(std::size_t ahead = 0) const { return ahead < rest_.size() ? rest_[ahead] : '\0'; }

    std::string take(std::size_t bytes)
    {
        const std::string_view taken = rest_.substr(0, bytes);
        rest_.remove_prefix(taken.size());
        for (const char c : taken) {
            if (c == '\n')
                at_ = {at_.line + 1, 1};
            else if ((c & 0xC0) != 0x80)
                ++at_.column;
        }
        return std::string(taken);
    }

    Status skipComment()
    {
        const TextPosition start = at_;
        if (peek(2) == '+') return refusedAt(start, "a hint", "remove it");
        int open = 0;
        do {
            if (done())
                return withState(SqlState::kSyntaxError,
                                 invalidAt(start, "the comment does not end: close it with */"));
            const int change = rest_.starts_with("/*") ? 1 : rest_.starts_with("*/") ? -1 : 0;
            open += change;
            take(change == 0 ? 1 : 2);
        } while (open > 0);
        return {};
    }

    Result<Token> next()
    {
        const std::size_t before = rest_.size();
        while (true) {
            take(rest_.find_first_not_of(" \t\r\n\f"));
            if (rest_.starts_with("--"))
                take(rest_.find_first_of("\r\n"));
            else if (rest_.starts_with("/*"))
                FS_TRY_STATUS(skipComment());
            else
                break;
        }
        Token token{.at = at_, .afterSpace = rest_.size() != before};
        const char first = peek();
        const bool escapes = (first == 'e' || first == 'E') && peek(1) == '\'';
        if (done() || first == ';')
            take(1);
        else if (first == '$' && !(allowsParameters_ && isDigit(peek(1))))
            FS_TRY_STATUS(readDollarQuoted(token));
        else if (escapes || first == '\'' || first == '"' || first == '`')
            FS_TRY_STATUS(readQuoted(token, escapes));
        else
            readPlain(token);
        if (token.sql.find('\0') != std::string::npos)
            return invalidAt(token.at, "the SQL has a zero byte: save it as UTF-8");
        if (token.isName() && token.text.size() > kNameBytesMax)
            return tooLargeAt(token.at, "the name", kNameBytesMax, "bytes");
        return token;
    }

    Status readQuoted(Token& token, bool escapes)
    {
        std::size_t end = escapes ? 1 : 0;
        const char quote = peek(end++);
        for (; peek(end) != quote || peek(end + 1) == quote; ++end) {
            if (end >= rest_.size())
                return withState(
                    SqlState::kSyntaxError,
                    invalidAt(at_, std::string("the quote does not end: close it with ") + quote));
            if (peek(end) == quote || (escapes && peek(end) == '\\')) ++end;
            token.text += peek(end);
        }
        token.kind = quote == '\'' ? Token::Kind::kString : Token::Kind::kQuotedName;
        token.sql = take(end + 1);
        if (quote == '`') token.sql = inQuotes(token.text, '"');
        return {};
    }

    // $$text$$ or $tag$text$tag$
    Status readDollarQuoted(Token& token)
    {
        std::size_t size = 1;
        while (isLetter(peek(size)) || (size > 1 && isDigit(peek(size))))
            ++size;
        if (peek(size++) != '$')
            return refusedAt(at_, "a numbered parameter", "write its name or its value");
        const std::string tag(rest_.substr(0, size));
        const std::size_t end = rest_.find(tag, size);
        if (end == std::string_view::npos)
            return withState(SqlState::kSyntaxError,
                             invalidAt(at_, "the quote does not end: close it with " + tag));
        token.kind = Token::Kind::kString;
        token.text = take(end + size).substr(size, end - size);
        token.sql = inQuotes(token.text, '\'');
        return {};
    }

    void readPlain(Token& token)
    {
        token.kind = isLetter(peek())  ? Token::Kind::kWord
                     : isDigit(peek()) ? Token::Kind::kNumber
                     : peek() == '$'   ? Token::Kind::kParameter
                                       : Token::Kind::kSymbol;
        const char also = token.kind == Token::Kind::kWord ? '$' : '.';
        std::size_t end = 1;
        while (token.kind != Token::Kind::kSymbol
               && (isLetter(peek(end)) || isDigit(peek(end)) || peek(end) == also))
            ++end;
        token.sql = token.text = take(end);
    }

    std::string_view rest_;
    bool allowsParameters_;
    TextPosition at_{1, 1};
};

}  // namespace

Status splitStatements(std::string_view text, std::vector<Tokens>& statements,
                       bool allowsParameters)
{
    for (Lexer lexer(text, allowsParameters); !lexer.done();) {
        if (text.size() > kTextBytesMax && statements.empty() && !lexer.beginsWithClientInsert())
            return tooLargeAt({1, 1}, "the SQL", kTextBytesMax, "bytes");
        FS_TRY_STATUS(lexer.readStatement(statements.emplace_back()));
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

std::string inQuotes(const std::string& text, char quote)
{
    std::string quoted(1, quote);
    for (const char c : text)
        quoted.append(c == quote ? 2 : 1, c);
    return quoted + quote;
}

}  // namespace foreshard::sql::planner
