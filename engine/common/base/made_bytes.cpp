#include "engine/common/base/made_bytes.h"

namespace foreshard {

Bytes makeBytes(std::size_t length, const std::function<std::size_t(char* to)>& fill)
{
    Bytes bytes;
    bytes.resize_and_overwrite(length, [&fill](char* to, std::size_t) { return fill(to); });
    return bytes;
}

}  // namespace foreshard
