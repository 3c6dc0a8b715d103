#include "engine/query/pipeline/scalar/text/unicode_text.h"

#include "engine/common/base/check.h"
#include "engine/common/wire/little_endian.h"

#include <algorithm>
#include <clocale>
#include <cwctype>

namespace foreshard::sql::unicode {
namespace {

bool continuesCharacter(char byte) { return (static_cast<std::uint8_t>(byte) & 0xC0U) == 0x80U; }

locale_t characterClasses()
{
    static const auto kLocale = newlocale(LC_CTYPE_MASK, "C.UTF-8", nullptr);  // built into glibc
    FS_CHECK(kLocale != nullptr);
    return kLocale;
}

}  // namespace

std::size_t length(BytesView text)
{
    constexpr std::uint64_t kLowBits = 0x0101010101010101;
    const auto continuations = [](std::uint64_t word) {
        return (word >> 7U & ~word >> 6U & kLowBits) * kLowBits >> 56U;
    };
    std::size_t count = text.size();
    if (count < 8)
        return count - static_cast<std::size_t>(std::ranges::count_if(text, continuesCharacter));
    for (; text.size() > 8; text.remove_prefix(8))
        count -= continuations(loadNumber<std::uint64_t>(text.data()));
    return count
           - continuations(loadNumber<std::uint64_t>(text.end() - 8) >> (64 - 8 * text.size()));
}

BytesView prefix(BytesView text, std::int64_t count)
{
    if (count >= std::ssize(text)) return text;
    std::size_t end = 0;
    for (; count > 0 && end < text.size(); --count) {
        ++end;
        while (end < text.size() && continuesCharacter(text[end]))
            ++end;
    }
    return text.substr(0, end);
}

BytesView takeFirst(BytesView& text)
{
    const BytesView first = prefix(text, 1);
    text.remove_prefix(first.size());
    return first;
}

BytesView last(BytesView text)
{
    std::size_t begin = text.size() - 1;
    while (begin > 0 && continuesCharacter(text[begin]))
        --begin;
    return text.substr(begin);
}

std::uint32_t codeOf(BytesView character)
{
    std::uint32_t code = static_cast<std::uint8_t>(character[0]);
    if (code < 0x80U) return code;
    if (character.size() == 1 || character.size() > 4) return 0xFFFD;
    code &= 0x7FU >> character.size();
    for (const char byte : character.substr(1))
        code = code << 6U | (static_cast<std::uint8_t>(byte) & 0x3FU);
    return code;
}

void appendCode(Bytes& out, std::uint32_t code)
{
    if (code < 0x80U) return out.push_back(static_cast<char>(code));
    unsigned following = code < 0x800U ? 1 : code < 0x10000U ? 2 : 3;
    out += static_cast<char>(0xFF80U >> following | code >> 6 * following);
    while (following-- > 0)
        out += static_cast<char>(0x80U | (code >> 6 * following & 0x3FU));
}

void appendInCase(Bytes& out, BytesView text, LetterCase wanted)
{
    const auto classes = characterClasses();
    bool upper = wanted != LetterCase::kLower;
    while (!text.empty()) {
        const BytesView character = takeFirst(text);
        const std::uint32_t code = codeOf(character);
        const std::uint32_t mapped = upper ? towupper_l(code, classes) : towlower_l(code, classes);
        if (mapped == code)
            out += character;
        else
            appendCode(out, mapped);
        if (wanted == LetterCase::kTitle) upper = iswalnum_l(code, classes) == 0;
    }
}

bool equalIgnoringAsciiCase(BytesView a, BytesView b)
{
    const auto lower = [](char c) { return c >= 'A' && c <= 'Z' ? c + ('a' - 'A') : int{c}; };
    return std::ranges::equal(a, b, {}, lower, lower);
}

}  // namespace foreshard::sql::unicode
