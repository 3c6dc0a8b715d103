#include "engine/common/base/letter_case.h"
#include "engine/connectors/expression/expression.h"
#include "engine/connectors/expression/field_number.h"
#include "engine/connectors/expression/kernels.h"

#include <algorithm>
#include <sqlite3.h>

namespace foreshard::kernels {
namespace {

// SQLite has its own format for reals, so they are left to it.
SqlValue castToText(SqlValue value, Scratch& scratch)
{
    if (value.isReal()) return SqlValue::unknown();
    if (!value.isInteger()) return value;
    NumberBuffer buffer;
    return scratch.store(writeNumber(value, buffer));
}

// Converts all to texts. False: one is NULL or unknown, and `first` is now the operation's result.
template <class... Values>
bool makeTexts(Scratch& scratch, SqlValue& first, Values&... others)
{
    if (first.isText() && (others.isText() && ...)) [[likely]]
        return true;
    first = castToText(first, scratch);
    ((others = castToText(others, scratch)), ...);
    if (first.isUnknown() || (others.isUnknown() || ...))
        first = SqlValue::unknown();
    else if ((others.isNull() || ...))
        first = {};
    return first.isText();
}

bool isAscii(char c) { return static_cast<unsigned char>(c) < 0x80; }
bool isContinuation(char c) { return (static_cast<unsigned char>(c) & 0xC0U) == 0x80; }

// Some of SQLite's functions take a NUL byte for the end of a text.
BytesView beforeNul(BytesView text) { return text.substr(0, text.find('\0')); }

// The end of the character at `at`. As in SQLite, a stray continuation byte is a character.
std::size_t characterEnd(BytesView text, std::size_t at)
{
    if (static_cast<unsigned char>(text[at++]) < 0xC0) return at;
    while (at < text.size() && isContinuation(text[at]))
        ++at;
    return at;
}

std::int64_t countCharacters(BytesView text)
{
    std::int64_t count = 0;
    for (std::size_t at = 0; at < text.size(); at = characterEnd(text, at))
        ++count;
    return count;
}

// How many bytes the first `count` characters take.
std::size_t bytesOfCharacters(BytesView text, std::int64_t count)
{
    std::size_t at = 0;
    for (; count > 0 && at < text.size(); --count)
        at = characterEnd(text, at);
    return at;
}

SqlValue concat(SqlValue a, SqlValue b, Scratch& scratch)
{
    if (!makeTexts(scratch, a, b)) return a;
    char* const to = scratch.allocate(a.text().size() + b.text().size());
    if (to == nullptr) return SqlValue::unknown();
    char* const middle = std::ranges::copy(a.text(), to).out;
    return SqlValue::ofText({to, std::ranges::copy(b.text(), middle).out});
}

SqlValue length(SqlValue value, Scratch& scratch)
{
    if (!makeTexts(scratch, value)) return value;
    return SqlValue::ofInteger(countCharacters(beforeNul(value.text())));
}

template <char (*kConvert)(char)>
SqlValue convertCase(SqlValue value, Scratch& scratch)
{
    if (!makeTexts(scratch, value)) return value;
    char* const to = scratch.allocate(value.text().size());
    if (to == nullptr) return SqlValue::unknown();
    return SqlValue::ofText({to, std::ranges::transform(value.text(), to, kConvert).out});
}

SqlValue substr(SqlValue value, SqlValue start, SqlValue size, Scratch& scratch)
{
    if (start.isNull() || size.isNull()) return {};
    if (!makeTexts(scratch, value)) return value;
    // A field among the arguments of substr arrives as a text.
    if (start.isText()) start = fieldNumber(start.text(), FieldUse::kAny);
    if (size.isText()) size = fieldNumber(size.text(), FieldUse::kAny);
    if (!start.isInteger() || !size.isInteger()) return SqlValue::unknown();
    std::int64_t skip = start.integer();
    std::int64_t take = size.integer();
    if (skip < -kRestOfText || skip > kRestOfText || take < 0 || take > kRestOfText)
        return SqlValue::unknown();
    BytesView text = beforeNul(value.text());
    skip += skip < 0 ? countCharacters(text) : -1;
    if (skip < 0) take += skip;  // positions before the text count against the length
    text.remove_prefix(bytesOfCharacters(text, skip));
    return SqlValue::ofText(text.substr(0, bytesOfCharacters(text, take)));
}

template <bool kLeft>
SqlValue trim(SqlValue value, SqlValue characters, Scratch& scratch)
{
    if (!makeTexts(scratch, value, characters)) return value;
    const BytesView text = value.text();
    const BytesView set = characters.text();
    if (!std::ranges::all_of(set, [](char c) { return c != '\0' && isAscii(c); }))
        return SqlValue::unknown();
    return SqlValue::ofText(kLeft ? text.substr(std::min(text.size(), text.find_first_not_of(set)))
                                  : text.substr(0, text.find_last_not_of(set) + 1));
}

SqlValue instr(SqlValue value, SqlValue part, Scratch& scratch)
{
    if (!makeTexts(scratch, value, part)) return value;
    if (part.text().empty()) return SqlValue::ofInteger(1);
    if (isContinuation(part.text()[0])) return SqlValue::unknown();
    const std::size_t at = value.text().find(part.text());
    if (at == BytesView::npos) return SqlValue::ofInteger(0);
    const auto continuations = std::ranges::count_if(value.text().substr(1, at), isContinuation);
    return SqlValue::ofInteger(static_cast<std::int64_t>(at) + 1 - continuations);
}

SqlValue replace(SqlValue value, SqlValue part, SqlValue replacement, Scratch& scratch)
{
    if (part.isText() && beforeNul(part.text()).empty()) return SqlValue::unknown();
    if (!makeTexts(scratch, value, part, replacement)) return value;
    BytesView text = value.text();
    const BytesView old = part.text();
    std::size_t size = text.size();
    for (auto at = text.find(old); at != BytesView::npos; at = text.find(old, at + old.size()))
        size = size - old.size() + replacement.text().size();
    char* const begin = scratch.allocate(size);
    if (begin == nullptr) return SqlValue::unknown();
    char* to = begin;
    for (auto at = text.find(old); at != BytesView::npos; at = text.find(old)) {
        to = std::ranges::copy(text.substr(0, at), to).out;
        to = std::ranges::copy(replacement.text(), to).out;
        text.remove_prefix(at + old.size());
    }
    return SqlValue::ofText({begin, std::ranges::copy(text, to).out});
}

// Null: there is no room.
const char* terminated(BytesView text, Scratch& scratch)
{
    char* const to = scratch.allocate(text.size() + 1);
    if (to != nullptr) *std::ranges::copy(text, to).out = '\0';
    return to;
}

// Calls SQLite's own matcher, without a statement.
template <bool kIsGlob>
SqlValue matchPattern(SqlValue value, SqlValue pattern, Scratch& scratch)
{
    if (pattern.isText() && std::ssize(pattern.text()) > kPatternBytesMax)
        return SqlValue::unknown();
    if (!makeTexts(scratch, value, pattern)) return value;
    const char* const text = terminated(value.text(), scratch);
    const char* const form = terminated(pattern.text(), scratch);
    if (text == nullptr || form == nullptr) return SqlValue::unknown();
    const int mismatch = kIsGlob ? sqlite3_strglob(form, text) : sqlite3_strlike(form, text, 0);
    return SqlValue::ofBool(mismatch == 0);
}

// A LIKE pattern of ASCII characters whose only wildcards are % at its ends.
struct SimplePattern {
    BytesView literal;
    bool openStart = false;
    bool openEnd = false;

    static std::optional<SimplePattern> of(SqlValue pattern)
    {
        if (!pattern.isText() || std::ssize(pattern.text()) > kPatternBytesMax) return {};
        SimplePattern simple{pattern.text()};
        simple.openStart = simple.literal.starts_with('%');
        if (simple.openStart) simple.literal.remove_prefix(1);
        simple.openEnd = simple.literal.ends_with('%');
        if (simple.openEnd) simple.literal.remove_suffix(1);
        const auto plain = [](char c) { return isAscii(c) && c != '\0' && c != '%' && c != '_'; };
        return std::ranges::all_of(simple.literal, plain) ? std::optional(simple) : std::nullopt;
    }

    bool matches(BytesView text) const
    {
        if (openStart || !openEnd) text = beforeNul(text);
        if (text.size() < literal.size()) return false;
        const std::size_t slack = text.size() - literal.size();
        const std::size_t last = openStart ? slack : 0;
        const auto same = [](char a, char b) { return lowerLetter(a) == lowerLetter(b); };
        for (std::size_t at = openEnd ? 0 : slack; at <= last; ++at)
            if (std::equal(literal.begin(), literal.end(), text.data() + at, same)) return true;
        return false;
    }
};

void like(const KernelCall& call)
{
    // A constant pattern is the same view in every row, and is analysed once.
    BytesView analysed;
    std::optional<SimplePattern> simple;
    fillRows(call, [&](std::size_t row) {
        const SqlValue value = call.in[0][row];
        const SqlValue pattern = call.in[1][row];
        if (value.isText() && pattern.isText()) {
            const BytesView form = pattern.text();
            if (form.data() != analysed.data() || form.size() != analysed.size()) {
                analysed = form;
                simple = SimplePattern::of(pattern);
            }
            if (simple) return SqlValue::ofBool(simple->matches(value.text()));
        }
        return matchPattern<false>(value, pattern, call.scratch);
    });
}

}  // namespace

const Kernel kCastToText = mapRows<castToText>;
const Kernel kConcat = mapRows<concat>;
const Kernel kLength = mapRows<length>;
const Kernel kLower = mapRows<convertCase<lowerLetter>>;
const Kernel kUpper = mapRows<convertCase<upperLetter>>;
const Kernel kSubstr = mapRows<substr>;
const Kernel kTrimLeft = mapRows<trim<true>>;
const Kernel kTrimRight = mapRows<trim<false>>;
const Kernel kInstr = mapRows<instr>;
const Kernel kReplace = mapRows<replace>;
const Kernel kLike = like;
const Kernel kGlob = mapRows<matchPattern<true>>;

}  // namespace foreshard::kernels
