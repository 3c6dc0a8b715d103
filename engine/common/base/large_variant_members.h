#pragma once
// The members of LargeVariant, for the source file that instantiates it.
#include "engine/common/base/large_variant.h"

#include <utility>

namespace foreshard {

template <class... Ts>
LargeVariant<std::variant<Ts...>>::LargeVariant() = default;

template <class... Ts>
LargeVariant<std::variant<Ts...>>::LargeVariant(const LargeVariant& other) = default;

template <class... Ts>
LargeVariant<std::variant<Ts...>>::LargeVariant(LargeVariant&& other) noexcept = default;

template <class... Ts>
auto LargeVariant<std::variant<Ts...>>::operator=(const LargeVariant& other)
    -> LargeVariant& = default;

template <class... Ts>
auto LargeVariant<std::variant<Ts...>>::operator=(LargeVariant&& other) noexcept
    -> LargeVariant& = default;

template <class... Ts>
LargeVariant<std::variant<Ts...>>::~LargeVariant() = default;

template <class... Ts>
LargeVariant<std::variant<Ts...>>::LargeVariant(std::size_t index, void* value)
{
    ((index == indexOf<Ts>() ? void(this->template emplace<Ts>(std::move(*static_cast<Ts*>(value))))
                             : void()),
     ...);
}

}  // namespace foreshard
