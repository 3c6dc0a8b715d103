#pragma once
// JsonDocument is parsed JSON, for schemas and other small texts. A missing member or a
// value of another type reads as empty. Pure.
#include "engine/common/base/bytes.h"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace foreshard {

struct JsonDocument {
    static constexpr std::size_t kDepthMax = 256;
    enum class Kind : std::uint8_t {
        kScalar,
        kArray,
        kObject
    };

    // Nothing: the text is invalid or nested too deeply.
    static std::optional<JsonDocument> parse(BytesView json);

    const JsonDocument& operator[](BytesView member) const;
    // Of a number, or of a string that contains one.
    std::optional<std::int64_t> integer() const;

    Kind kind = Kind::kScalar;
    std::string name;                 // of a member
    std::string text;                 // of a string or an integer
    std::vector<JsonDocument> items;  // or members
    std::string literal;              // of a number, a boolean or null, as JSON
};

std::optional<std::int64_t> wholeInteger(BytesView text);

}  // namespace foreshard
