#include "engine/query/operator/pattern_matcher.h"

#include <algorithm>
#include <bit>

namespace foreshard {
namespace {

constexpr unsigned kPatternDepthMax = 200;

constexpr bool isBetween(char c, char first, char last)
{
    const auto byte = static_cast<unsigned char>(c);
    return byte >= static_cast<unsigned char>(first) && byte <= static_cast<unsigned char>(last);
}

constexpr std::uint32_t bitOfClass(char letter)
{
    return 1U << (static_cast<unsigned>(letter) & 31U);
}

// Classes are those of ASCII, whatever the locale is.
constexpr std::uint32_t classesOf(char c)
{
    const auto bit = [](char letter, bool has) { return has ? bitOfClass(letter) : 0U; };
    const bool isLetter = isBetween(c, 'a', 'z') || isBetween(c, 'A', 'Z');
    const bool isDigit = isBetween(c, '0', '9');
    const bool isVisible = isBetween(c, '!', '~');
    return bit('a', isLetter) | bit('d', isDigit) | bit('w', isLetter || isDigit)
           | bit('l', isBetween(c, 'a', 'z')) | bit('u', isBetween(c, 'A', 'Z'))
           | bit('x', isDigit || isBetween(c, 'a', 'f') || isBetween(c, 'A', 'F'))
           | bit('g', isVisible) | bit('p', isVisible && !isLetter && !isDigit)
           | bit('s', c == ' ' || isBetween(c, '\t', '\r')) | bit('z', c == '\0')
           | bit('c', isBetween(c, '\0', '\x1f') || c == '\x7f');
}

constexpr auto kClassesOfByte = [] {
    std::array<std::uint32_t, 256> table{};
    for (std::size_t byte = 0; byte < table.size(); ++byte)
        table[byte] = classesOf(static_cast<char>(byte));
    return table;
}();

constexpr std::uint32_t kAllClasses = [] {
    std::uint32_t all = 0;
    for (const std::uint32_t classes : kClassesOfByte)
        all |= classes;
    return all;
}();

// `letter` follows a %. A capital names the complement of its class.
bool fitsEscape(char c, char letter)
{
    const std::uint32_t bit = bitOfClass(letter) & kAllClasses;
    if (bit == 0 || !isBetween(letter, 'A', 'z')) return c == letter;
    return ((kClassesOfByte[static_cast<unsigned char>(c)] & bit) != 0) == (letter >= 'a');
}

// `set` includes its brackets.
bool fitsSet(char c, BytesView set)
{
    const bool isComplement = set[1] == '^';
    for (set.remove_prefix(isComplement ? 2 : 1); set.size() > 1;) {
        const std::size_t length = set[0] == '%' ? 2 : set.size() > 3 && set[1] == '-' ? 3 : 1;
        if (length == 2 ? fitsEscape(c, set[1]) : isBetween(c, set[0], set[length - 1]))
            return !isComplement;
        set.remove_prefix(length);
    }
    return isComplement;
}

}  // namespace

// NOLINTNEXTLINE(cppcoreguidelines-pro-type-member-init): a capture is set before it is counted
PatternMatcher::PatternMatcher(BytesView text, BytesView pattern, std::int64_t& stepsLeft)
    : text_(text), pattern_(pattern.substr(0, pattern.find('\0'))), stepsLeft_(stepsLeft)
{
    stepsLeft_ -= std::ssize(pattern_) / 16;
}

std::size_t PatternMatcher::fail(const char* fault)
{
    fault_ = fault;
    return kNoMatch;
}

inline bool PatternMatcher::accepts(BytesView characters, std::size_t at)
{
    stepsLeft_ -= 1 + std::ssize(characters) / 8;
    if (at == text_.size() || stepsLeft_ < 0) return false;
    if (characters.size() == 1) return characters[0] == '.' || characters[0] == text_[at];
    return characters[0] == '%' ? fitsEscape(text_[at], characters[1])
                                : fitsSet(text_[at], characters);
}

// One character, an escape or a set. Empty after a fault.
inline BytesView PatternMatcher::takeCharacters(Cursor& cursor)
{
    const std::size_t first = cursor.item;
    const bool isSet = pattern_[first] == '[';
    if (isSet) cursor.item += patternAt(first + 1) == '^' ? 2U : 1U;
    // The first member of a set may be a ].
    do
        cursor.item += patternAt(cursor.item) == '%' ? 2U : 1U;
    while (isSet && cursor.item < pattern_.size() && pattern_[cursor.item] != ']');
    if (isSet) ++cursor.item;
    stepsLeft_ -= static_cast<std::int64_t>((cursor.item - first) / 8);
    if (cursor.item <= pattern_.size()) return pattern_.substr(first, cursor.item - first);
    fail(isSet ? "malformed pattern (missing ']')" : "malformed pattern (ends with '%')");
    return {};
}

// False: the next item stands for characters.
inline bool PatternMatcher::passSpecialItem(Cursor& cursor)
{
    const char first = pattern_[cursor.item];
    const char escaped = first == '%' ? patternAt(cursor.item + 1) : '\0';
    if (first == '(' || first == ')') {
        cursor.at = passParenthesis(cursor);
    } else if (first == '$' && cursor.item + 1 == pattern_.size()) {
        ++cursor.item;
        if (cursor.at != text_.size()) cursor.at = kNoMatch;
    } else if (escaped == 'b') {
        cursor.at = passBalanced(cursor);
    } else if (escaped == 'f') {
        cursor.at = passFrontier(cursor);
    } else if (isBetween(escaped, '0', '9')) {
        cursor.at = passReference(cursor);
    } else {
        return false;
    }
    return true;
}

std::size_t PatternMatcher::match(Cursor cursor)
{
    if (++cursor.depth > kPatternDepthMax) return fail("pattern too complex");
    while (cursor.at != kNoMatch && !hasStopped()) {
        --stepsLeft_;
        if (cursor.item == pattern_.size()) {
            last_ = cursor;
            return cursor.at;
        }
        if (passSpecialItem(cursor)) continue;
        const BytesView characters = takeCharacters(cursor);
        if (characters.empty()) break;
        const char count = patternAt(cursor.item);
        if (count == '?') {
            ++cursor.item;
            Cursor taken = cursor;
            const std::size_t end = accepts(characters, taken.at++) ? match(taken) : kNoMatch;
            if (end != kNoMatch) return end;
            continue;
        }
        const bool needsOne = count != '*' && count != '-';
        if (needsOne && !accepts(characters, cursor.at++)) break;
        if (needsOne && count != '+') continue;
        ++cursor.item;
        return repeat(cursor, characters, count == '-');
    }
    return kNoMatch;
}

// Matches any number of `characters`, and then the rest of the pattern.
std::size_t PatternMatcher::repeat(Cursor rest, BytesView characters, bool isLazy)
{
    const std::size_t number = rest.repetitions++;
    const Span known = number < hopeless_.size() ? hopeless_[number] : Span{};
    const auto isHopeless = [known](std::size_t at) { return at >= known.begin && at < known.end; };
    const std::size_t first = rest.at;
    if (isHopeless(first)) return kNoMatch;
    for (;; ++rest.at) {
        if (const std::size_t end = isLazy ? match(rest) : kNoMatch; end != kNoMatch) return end;
        if (isHopeless(rest.at + 1) || !accepts(characters, rest.at)) break;
    }
    const std::size_t after = ++rest.at;
    while (!isLazy && rest.at-- > first)
        if (const std::size_t end = match(rest); end != kNoMatch) return end;
    if (number < hopeless_.size() && !hasReference_)
        hopeless_[number] = {first, isHopeless(after) ? known.end : after};
    return kNoMatch;
}

std::size_t PatternMatcher::passParenthesis(Cursor& cursor)
{
    if (pattern_[cursor.item++] == ')') {
        if (cursor.open == 0) return fail("invalid pattern capture");
        const std::uint32_t innermost = std::bit_floor(cursor.open);
        captures_[static_cast<std::size_t>(std::countr_zero(innermost))].end = cursor.at;
        cursor.open -= innermost;
        return cursor.at;
    }
    if (cursor.captures == captures_.size()) return fail("too many captures");
    if (patternAt(cursor.item) == ')')
        ++cursor.item;
    else
        cursor.open |= 1U << cursor.captures;
    captures_[cursor.captures++] = {cursor.at, kPosition};
    return cursor.at;
}

std::size_t PatternMatcher::passBalanced(Cursor& cursor)
{
    cursor.item += 4;
    if (cursor.item > pattern_.size()) return fail("unbalanced pattern");
    const char opening = pattern_[cursor.item - 2];
    const char closing = pattern_[cursor.item - 1];
    if (!text_.substr(cursor.at).starts_with(opening)) return kNoMatch;
    std::int64_t unclosed = 1;
    std::size_t at = cursor.at + 1;
    for (; at < text_.size() && unclosed > 0; ++at, --stepsLeft_)
        unclosed += text_[at] == closing ? -1 : text_[at] == opening ? 1 : 0;
    return unclosed == 0 ? at : kNoMatch;
}

std::size_t PatternMatcher::passFrontier(Cursor& cursor)
{
    cursor.item += 2;
    if (patternAt(cursor.item) != '[') return fail("missing '[' after '%f' in pattern");
    const BytesView set = takeCharacters(cursor);
    const char before = cursor.at == 0 ? '\0' : text_[cursor.at - 1];
    const char after = cursor.at == text_.size() ? '\0' : text_[cursor.at];
    return !set.empty() && !fitsSet(before, set) && fitsSet(after, set) ? cursor.at : kNoMatch;
}

std::size_t PatternMatcher::passReference(Cursor& cursor)
{
    hasReference_ = true;
    cursor.item += 2;
    const auto index = static_cast<unsigned>(pattern_[cursor.item - 1] - '1');
    if (index >= cursor.captures || (cursor.open >> index & 1U) != 0)
        return fail("invalid capture index");
    const auto [begin, end] = captures_[index];
    if (end == kPosition) return kNoMatch;
    const BytesView captured = text_.substr(begin, end - begin);
    stepsLeft_ -= std::ssize(captured) / 16;
    return text_.substr(cursor.at).starts_with(captured) ? cursor.at + captured.size() : kNoMatch;
}

}  // namespace foreshard
