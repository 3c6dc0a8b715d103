#pragma once
// Calls that differ between the supported versions of simdjson.
#include <cstdint>

namespace foreshard {

// Newer versions of simdjson ask whether to replace invalid escapes.
const std::uint8_t* parseString(const auto& parser, const std::uint8_t* from, std::uint8_t* to)
{
    if constexpr (requires { parser.parse_string(from, to); })
        return parser.parse_string(from, to);
    else
        return parser.parse_string(from, to, false);
}

}  // namespace foreshard
