#pragma once
// The syntax of one line of a configuration file. Knows no option names. Pure.
#include "engine/common/base/result.h"

#include <string>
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

// A section heading, a setting, or a comment.
struct ConfigLine {
    std::string section = {};
    std::string key = {};
    ConfigValue value = {};
    std::string comment = {};  // of a line that has nothing else, without the #
};

struct ConfigPlace {
    int line = 0;
    std::string key = {};  // may be empty
};

// Prepends "line 3, key 'nodes': ". Error::withoutPosition() keeps the key, unless the message
// starts with a flag.
Error atConfigPlace(const ConfigPlace& place, const Error& error);

// `number` counts from 1. kInvalid names the line and the key.
Result<ConfigLine> parseConfigLine(const std::string& raw, int number);

// Without a line feed. REQUIRES: the value has a text.
std::string formatConfigLine(const std::string& key, const ConfigValue& value);

}  // namespace foreshard
