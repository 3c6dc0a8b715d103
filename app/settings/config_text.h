#pragma once
// Reads the TOML of a configuration file, and writes one setting. Knows no option names. Pure.
#include "engine/common/base/result.h"

#include <string>
#include <string_view>
#include <vector>

namespace foreshard {

struct ConfigValue {
    enum class Kind : std::uint8_t {
        kString,
        kNumber,
        kBool,
        kList
    };
    Kind kind = Kind::kString;
    std::vector<std::string> texts;
};

// A setting, or without a key the start of a section.
struct ConfigEntry {
    std::string section = {};  // empty: outside any
    std::string key = {};      // that of a nested table is dotted
    ConfigValue value = {};
    int line = 0;  // counts from 1
    int lastLine = 0;
};

struct ConfigPlace {
    int line = 0;
    std::string key = {};  // may be empty
};

// Prepends "line 3, key 'nodes': ". Error::withoutPosition() keeps the key, unless the message
// starts with a flag.
Error atConfigPlace(const ConfigPlace& place, const Error& error);

// In the order of their lines. kInvalid names the line and the key.
Result<std::vector<ConfigEntry>> parseConfig(std::string_view text);

// Without a line feed. REQUIRES: the value has a text.
std::string formatConfigLine(const std::string& key, const ConfigValue& value);

}  // namespace foreshard
