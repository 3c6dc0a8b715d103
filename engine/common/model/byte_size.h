#pragma once
// Sizes as people write them. Pure.
#include <array>
#include <charconv>
#include <cstdint>
#include <limits>
#include <optional>
#include <string_view>

namespace foreshard {

// "64MB", "64MiB". Nothing: it is no whole number with a unit, or too large.
inline std::optional<std::uint64_t> parseByteSize(std::string_view text)
{
    struct Unit {
        std::string_view name;
        std::uint64_t bytes;
    };
    constexpr std::array kUnits = {Unit{"kB", 1000},         Unit{"MB", 1'000'000},
                                   Unit{"GB", 1000'000'000}, Unit{"KiB", 1ULL << 10U},
                                   Unit{"MiB", 1ULL << 20U}, Unit{"GiB", 1ULL << 30U}};
    for (const Unit& unit : kUnits) {
        if (!text.ends_with(unit.name)) continue;
        const char* const last = text.data() + text.size() - unit.name.size();
        std::uint64_t number = 0;
        const auto [end, error] = std::from_chars(text.data(), last, number);
        const bool fits = number <= std::numeric_limits<std::uint64_t>::max() / unit.bytes;
        if (error == std::errc{} && end == last && fits) return number * unit.bytes;
    }
    return std::nullopt;
}

}  // namespace foreshard
