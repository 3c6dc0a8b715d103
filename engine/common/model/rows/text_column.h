#pragma once
// Text columns, and the state of each row while a block is parsed one column at a time. Pure.
#include "engine/common/base/bytes.h"

#include <cstdint>
#include <vector>

namespace foreshard {

// One view per row, into the raw block or an arena. A view without an address is NULL.
using TextColumn = std::vector<BytesView>;

inline constexpr BytesView kNullText = {};
// NOLINTNEXTLINE(readability-redundant-string-init)
inline constexpr BytesView kZeroLengthText = "";  // has an address, so it is not NULL

constexpr bool isNull(BytesView text) { return text.data() == nullptr; }

// Whether `part` is a view into the bytes of `whole`.
inline bool liesWithin(BytesView part, BytesView whole)
{
    const std::uintptr_t at = reinterpret_cast<std::uintptr_t>(part.data())
                              - reinterpret_cast<std::uintptr_t>(whole.data());
    return at < whole.size() && part.size() <= whole.size() - at;
}

// Each step works on the kFast rows only and leaves the others as they are.
enum class RowPath : std::uint8_t {
    kFast,
    kFiltered,  // dropped by --where
    kSlow,      // the row parser reads it again from its raw bytes, and decides
};

}  // namespace foreshard
