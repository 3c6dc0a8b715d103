#pragma once
// Reads the text in which data formats 2 to 5 store settings (FORMAT.md). Pure.
#include "engine/common/base/bytes.h"
#include "engine/common/base/result.h"

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace foreshard {

// By the name of the setting. A switch has the value "true" or "false".
using SettingValues = std::map<std::string, std::vector<std::string>>;

struct TextSettings {
    SettingValues values;  // also those that a cluster ignores
    bool currentRules = false;
    Bytes plan;  // may be a zstd frame
    std::vector<std::uint64_t> rewrittenStreams;
};

Result<TextSettings> readTextSettings(BytesView text);

}  // namespace foreshard
