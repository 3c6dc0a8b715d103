#pragma once
// Decodes `stream.schema` of data format 1, which has no version and which decodeSchema() refuses.
#include "engine/base/result.h"
#include "engine/model/record.h"

namespace foreshard {

// kUnsupported: the schema has a version, so it is not of format 1. kCorrupt.
Result<StreamSchema> decodeFormat1Schema(BytesView envelope);

}  // namespace foreshard
