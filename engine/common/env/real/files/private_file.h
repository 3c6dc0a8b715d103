#pragma once
// Small files with secrets: mode 0600 from their first moment, never through a symbolic link.
#include "engine/common/base/bytes.h"
#include "engine/common/base/result.h"

#include <optional>
#include <string>
#include <sys/types.h>

namespace foreshard {

// Replaces it wholly or not at all, durably.
Status writePrivate(const std::string& path, BytesView bytes, std::optional<uid_t> owner = {});
// kNotFound when it is absent. kInvalid when it is no file of its owner's alone, or not `size`
// bytes long.
Result<Bytes> readPrivate(const std::string& path, std::size_t size);

}  // namespace foreshard
