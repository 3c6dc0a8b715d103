#pragma once
// The characters of UTF-8 text. Invalid bytes are passed through.
#include "engine/common/base/bytes.h"

#include <cstdint>

namespace foreshard::sql::unicode {

enum class LetterCase : std::uint8_t {
    kLower,
    kUpper,
    kTitle
};

std::size_t length(BytesView text);
// The first `count` characters, or all.
BytesView prefix(BytesView text, std::int64_t count);
inline BytesView withoutPrefix(BytesView text, std::int64_t count)
{
    return text.substr(prefix(text, count).size());
}
// REQUIRES, of these three: a text that is not empty.
BytesView takeFirst(BytesView& text);
BytesView last(BytesView text);
std::uint32_t codeOf(BytesView character);

void appendCode(Bytes& out, std::uint32_t code);
// Uses Unicode's one-to-one mappings, whatever the user's locale is.
void appendInCase(Bytes& out, BytesView text, LetterCase wanted);
bool equalIgnoringAsciiCase(BytesView a, BytesView b);

}  // namespace foreshard::sql::unicode
