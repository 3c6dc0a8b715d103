#pragma once
// The encodings of times, decimals and bytes that Avro, Kafka Connect and Debezium share. Pure.
#include "engine/common/base/bytes.h"

#include <cstdint>
#include <optional>
#include <string>

namespace foreshard {

// What an integer counts.
struct LogicalTime {
    enum class Kind : std::uint8_t {
        kDate,
        kTimeOfDay,
        kInstant,
        kLocal  // a timestamp without a zone
    };

    // Of an Avro logical type or a Connect schema name.
    static std::optional<LogicalTime> named(BytesView name);
    // ISO 8601, with all digits of the unit. Nothing: outside the years 1 to 9999, or the day.
    std::optional<std::string> text(std::int64_t count) const;

    Kind kind = Kind::kInstant;
    std::int64_t perMs = 1;
};

inline constexpr std::size_t kUnscaledBytesMax = 64;
inline constexpr std::int64_t kLogicalScaleMax = 128;

// `unscaled` is big-endian two's complement. Nothing: it is empty, or a limit above is exceeded.
std::optional<std::string> unscaledText(BytesView unscaled, std::int64_t scale);

std::string toBase64(BytesView bytes);
std::optional<Bytes> fromBase64(BytesView text);

}  // namespace foreshard
