#pragma once
// What a table of a catalog can be declared as.
#include <cstdint>

namespace foreshard {

enum class TableRole : std::uint8_t {
    kSource,
    kLookup,
    kSink
};

}  // namespace foreshard
