#pragma once
// The fixed word of each enumerator: the same in messages, JSON, the history and logs. An enum gets
// its words beside its definition, in the order of its enumerators from 0:
//
//     template <>
//     inline constexpr std::array kNames<NodeState> = {"starting", "up", "dead"};
#include <array>
#include <cstddef>
#include <optional>
#include <string_view>
#include <type_traits>

namespace foreshard {

template <class Enum>
inline constexpr std::nullptr_t kNames = nullptr;

template <class Enum>
concept Named =
    std::is_enum_v<Enum> && !std::is_same_v<decltype(kNames<Enum>), const std::nullptr_t>;

template <Named Enum>
constexpr const char* nameOf(Enum value)
{
    const auto index = static_cast<std::size_t>(value);
    return index < kNames<Enum>.size() ? kNames<Enum>[index] : "unknown";
}

// Nothing for a word that no enumerator has.
template <Named Enum>
constexpr std::optional<Enum> named(std::string_view word)
{
    for (std::size_t i = 0; i < kNames<Enum>.size(); ++i) {
        if (word == kNames<Enum>[i]) return static_cast<Enum>(i);
    }
    return std::nullopt;
}

}  // namespace foreshard
