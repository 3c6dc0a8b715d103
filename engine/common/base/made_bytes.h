#pragma once
// Long strings that are filled at once by somebody else, without being set to zero first.
#include "engine/common/base/bytes.h"

#include <cstddef>
#include <functional>

namespace foreshard {

// `fill` writes up to `length` bytes at `to` and says how many; the string has those.
Bytes makeBytes(std::size_t length, const std::function<std::size_t(char* to)>& fill);

}  // namespace foreshard
