#include "engine/common/model/job/sql_lexer.h"

#include "engine/common/base/check.h"

#include <type_traits>

namespace foreshard {
namespace {

template <class Unit>
class LexemeReader {
public:
    explicit LexemeReader(std::basic_string_view<Unit> text) : text_(text) {}

    SqlLexeme read() const
    {
        FS_CHECK(!text_.empty());
        const char32_t first = at(0);
        if (isSpace(first)) return {Kind::kSpace, endOfRun(isSpace)};
        if (isPair(0, '-', '-')) return {Kind::kComment, endOfRun(continuesLine)};
        if (isPair(0, '/', '*')) return blockComment();
        if (first == '\'' || first == '"' || first == '`') return quoted(1);
        if (isPair(0, 'e', '\'') || isPair(0, 'E', '\'')) return quoted(2);
        if (isLetter(first)) return {Kind::kWord, endOfRun(continuesWord)};
        if (isDigit(first)) return {Kind::kNumber, endOfRun(continuesNumber)};
        if (first != '$') return {};
        return isDigit(at(1)) ? SqlLexeme{Kind::kParameter, endOfRun(continuesNumber)}
                              : dollarQuoted();
    }

private:
    using Kind = SqlLexeme::Kind;

    static bool isSpace(char32_t c) { return c == ' ' || (c >= '\t' && c <= '\r'); }
    static bool isDigit(char32_t c) { return c >= '0' && c <= '9'; }
    static bool isLetter(char32_t c)
    {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_' || c >= 0x80;
    }
    static bool continuesLine(char32_t c) { return c != '\r' && c != '\n'; }
    static bool continuesTag(char32_t c) { return isLetter(c) || isDigit(c); }
    static bool continuesWord(char32_t c) { return continuesTag(c) || c == '$'; }
    static bool continuesNumber(char32_t c) { return continuesTag(c) || c == '.'; }

    char32_t at(std::size_t index) const
    {
        return index < text_.size() ? static_cast<std::make_unsigned_t<Unit>>(text_[index]) : 0U;
    }

    bool isPair(std::size_t index, char32_t one, char32_t other) const
    {
        return at(index) == one && at(index + 1) == other;
    }

    // The first unit is not tested.
    std::size_t endOfRun(bool (*continues)(char32_t)) const
    {
        std::size_t end = 1;
        while (end < text_.size() && continues(at(end)))
            ++end;
        return end;
    }

    SqlLexeme blockComment() const
    {
        std::size_t end = 2;
        std::size_t depth = 1;
        for (; depth > 0 && end < text_.size(); ++end) {
            const bool opens = isPair(end, '/', '*');
            if (!opens && !isPair(end, '*', '/')) continue;
            depth = opens ? depth + 1 : depth - 1;
            ++end;
        }
        return {Kind::kComment, end, 2, depth};
    }

    SqlLexeme quoted(std::size_t opening) const
    {
        const char32_t quote = at(opening - 1);
        const Kind kind = quote == '\'' ? Kind::kString : Kind::kQuotedName;
        const bool hasEscapes = opening > 1;
        for (std::size_t end = opening; end < text_.size(); ++end) {
            if (isPair(end, quote, quote) || (hasEscapes && at(end) == '\\'))
                ++end;
            else if (at(end) == quote)
                return {kind, end + 1, opening};
        }
        return {kind, text_.size(), opening, 1};
    }

    SqlLexeme dollarQuoted() const
    {
        const std::size_t opening = endOfRun(continuesTag) + 1;
        if (at(opening - 1) != '$') return {};
        const std::size_t closing = text_.find(text_.substr(0, opening), opening);
        if (closing == text_.npos) return {Kind::kString, text_.size(), opening, 1};
        return {Kind::kString, closing + opening, opening};
    }

    std::basic_string_view<Unit> text_;
};

}  // namespace

SqlLexeme firstSqlLexeme(std::string_view text) { return LexemeReader(text).read(); }

SqlLexeme firstSqlLexeme(std::u16string_view text) { return LexemeReader(text).read(); }

std::string inQuotes(std::string_view text, char quote)
{
    std::string quoted(1, quote);
    for (const char c : text)
        quoted.append(c == quote ? 2 : 1, c);
    return quoted + quote;
}

}  // namespace foreshard
