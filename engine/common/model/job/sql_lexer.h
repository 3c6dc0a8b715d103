#pragma once
// The lexical rules of SQL: PostgreSQL's, with Flink's `quoted names`. The compiler, the
// comparison of jobs and the console's editor all split text with them. Any text is accepted. Pure.
#include <cstdint>
#include <string>
#include <string_view>

namespace foreshard {

struct SqlLexeme {
    enum class Kind : std::uint8_t {
        kSpace,
        kComment,
        kWord,
        kNumber,      // without the sign of its exponent
        kParameter,   // $1
        kString,      // '...', E'...', $$...$$ or $tag$...$tag$
        kQuotedName,  // "..." or `...`
        kSymbol       // one character
    };
    Kind kind = Kind::kSymbol;
    std::size_t length = 1;
    // These two describe a quote or a block comment: the length of its opening delimiter, and how
    // many closing delimiters the text lacks. Comments nest, so they can lack several.
    std::size_t opening = 0;
    std::size_t unclosed = 0;

    friend bool operator==(const SqlLexeme&, const SqlLexeme&) = default;
};

// REQUIRES: the text is not empty. Lengths are in its code units.
SqlLexeme firstSqlLexeme(std::string_view text);
SqlLexeme firstSqlLexeme(std::u16string_view text);

// Writes a string with ', or a name with ".
std::string inQuotes(std::string_view text, char quote);

}  // namespace foreshard
