#pragma once
// The container of the two files that say what is known of a source (FORMAT.md): magic, version,
// body, checksum. Pure.
#include "engine/common/base/bytes.h"
#include "engine/common/base/result.h"

#include <cstdint>
#include <string>

namespace foreshard {

constexpr std::uint32_t kPrefixMagic = 0x58505346;  // "FSPX"

Bytes sealSourceFile(std::uint32_t magic, BytesView body);
// The body, which lies in `bytes`. kCorrupt, kUnsupported (another version); both name `what`.
Result<BytesView> openSourceFile(std::uint32_t magic, BytesView bytes, const std::string& what);
// The error (kCorrupt) for a file whose checksum or content is wrong.
Error damagedSourceFile(const std::string& what);

}  // namespace foreshard
