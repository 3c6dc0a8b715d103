#pragma once
// The files that Confluent's serializers import without registering them, except google/protobuf/*,
// which the library has. Pure.
#include "engine/common/base/bytes.h"

#include <optional>
#include <string>

namespace foreshard {

std::optional<std::string> builtInProtoFile(BytesView name);

}  // namespace foreshard
