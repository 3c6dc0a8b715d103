#pragma once
// Bytes as two small hexadecimal digits each, and back. Pure.
#include "engine/common/base/bytes.h"

#include <string>
#include <string_view>

namespace foreshard {

inline constexpr std::string_view kHexDigits = "0123456789abcdef";

inline std::string toHex(BytesView bytes)
{
    std::string text;
    for (const char c : bytes) {
        const auto byte = static_cast<unsigned char>(c);
        text += kHexDigits[byte >> 4U];
        text += kHexDigits[byte & 15U];
    }
    return text;
}

// Empty when `text` is not the hex form of anything.
inline Bytes fromHex(std::string_view text)
{
    Bytes bytes;
    for (std::size_t i = 0; i + 1 < text.size(); i += 2) {
        const std::size_t high = kHexDigits.find(text[i]);
        const std::size_t low = kHexDigits.find(text[i + 1]);
        if (high == std::string_view::npos || low == std::string_view::npos) return {};
        bytes += static_cast<char>(high << 4U | low);
    }
    return text.size() % 2 == 0 ? bytes : Bytes{};
}

}  // namespace foreshard
