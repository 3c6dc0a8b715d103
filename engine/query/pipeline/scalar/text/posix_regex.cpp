#include "engine/query/pipeline/scalar/text/posix_regex.h"

#include <optional>

namespace foreshard::sql {
namespace {

constexpr BytesView kWordCharacters = R"(\pL\p{Nd}_)";
constexpr BytesView kSpaceCharacters =
    R"(\s\v\x{1680}\x{2000}-\x{2006}\x{2008}-\x{200A}\x{2028}\x{2029}\x{205F}\x{3000})";

// Removes a backslash and the character after it.
Bytes takeRegexEscape(BytesView& rest, bool inBrackets)
{
    const BytesView escape = rest.substr(0, 2);
    rest.remove_prefix(escape.size());
    if (escape == "\\b") return "\\x08";
    if (escape == "\\B") return "\\\\";
    if (escape == "\\Z") return "\\z";
    if (escape.find_first_of("wWsS") == BytesView::npos) return Bytes(escape);
    Bytes members(escape == "\\w" || escape == "\\W" ? kWordCharacters : kSpaceCharacters);
    if (!inBrackets) return (escape[1] < 'a' ? "[^" : "[") + members + ']';
    if (escape == "\\S") return R"(\x00-\x08\x0E-\x1F!-\xA0\x{2007}\x{202F}\pL\pM\pN\pP\pS\p{Cf})";
    if (escape == "\\W")
        return R"(\x00-/:-@\pC\pM\pS\pZ\p{Nl}\p{No}\p{Pd}\p{Ps}\p{Pe}\p{Pi}\p{Pf}\p{Po})";
    return members;
}

BytesView unicodeClassOf(BytesView named)
{
    if (named == "[:alpha:]") return "\\pL";
    if (named == "[:alnum:]") return "\\pL\\p{Nd}";
    if (named == "[:upper:]") return "\\p{Lu}";
    if (named == "[:lower:]") return "\\p{Ll}";
    if (named == "[:punct:]") return "\\pP\\pS";
    if (named == "[:print:]") return "\\P{Cc}";
    if (named == "[:graph:]") return R"(\pL\pM\pN\pP\pS)";
    if (named == "[:word:]") return kWordCharacters;
    return named == "[:space:]" ? kSpaceCharacters : named;
}

// Stops before the closing bracket.
Bytes takeRegexBrackets(BytesView& rest)
{
    Bytes out = rest.starts_with("[^") ? "[^" : "[";
    rest.remove_prefix(out.size());
    for (bool isFirst = true; !rest.empty() && (isFirst || rest[0] != ']'); isFirst = false) {
        if (rest[0] == '\\') {
            out += takeRegexEscape(rest, true);
            continue;
        }
        const std::size_t end =
            rest.starts_with("[:") ? rest.substr(0, 12).find(":]") : BytesView::npos;
        const BytesView member = rest.substr(0, end == BytesView::npos ? 1 : end + 2);
        out += unicodeClassOf(member);
        rest.remove_prefix(member.size());
    }
    return out;
}

// The first quantifier makes the whole expression greedy or not, and so do alternatives.
// See "Regular Expression Matching Rules" in PostgreSQL's manual.
struct Greediness {
    std::optional<bool> isFirstLazy = {};
    bool hasGreedy = false;

    void add(bool isLazy)
    {
        if (!isFirstLazy) isFirstLazy = isLazy;
        hasGreedy = hasGreedy || !isLazy;
    }
};

}  // namespace

PosixRegex translatePosixRegex(BytesView pattern)
{
    PosixRegex regex;
    Greediness greediness;
    for (BytesView rest = pattern; !rest.empty();) {
        const char first = rest[0];
        if (first == '\\' || first == '[') {
            regex.pattern += first == '[' ? takeRegexBrackets(rest) : takeRegexEscape(rest, false);
            continue;
        }
        const std::size_t countEnd = first == '{' ? rest.find_first_not_of("0123456789,", 1) : 0;
        const bool isCount = countEnd > 1 && countEnd < rest.size() && rest[countEnd] == '}';
        const bool repeats = isCount || first == '*' || first == '+' || first == '?';
        std::size_t size = isCount ? countEnd + 1 : 1;
        const bool isMarked = (repeats || first == '(') && rest.substr(size).starts_with('?');
        const bool isFixed = isCount && rest.substr(0, size).find(',') == BytesView::npos;
        if ((repeats && !isFixed) || first == '|') greediness.add(isMarked);
        size += isMarked ? 1 : 0;
        regex.pattern += rest.substr(0, size);
        rest.remove_prefix(size);
    }
    const bool hasFixedEnd = pattern.ends_with('$') && !pattern.ends_with("\\$");
    if (greediness.isFirstLazy.value_or(false))
        regex.match = greediness.hasGreedy && !hasFixedEnd ? PosixRegex::Match::kUnknown
                                                           : PosixRegex::Match::kShortest;
    return regex;
}

}  // namespace foreshard::sql
