#pragma once
// SHA-256 for proofs: of records, of the chain over them, of the stream. Pure.
#include "engine/common/base/bytes.h"
#include "engine/common/base/ids.h"
#include "engine/common/base/sha256.h"

#include <string>

namespace foreshard {

// Offset and length as 8 bytes each, little endian, then the bytes.
Bytes recordHash(Offset offset, BytesView raw);
std::string hexOf(BytesView bytes);
// The first four bytes of a record's hash.
std::string tagOf(const Bytes& recordHash);
Bytes chainStart();
Bytes chainNext(const Bytes& chain, const Bytes& recordHash);

}  // namespace foreshard
