#pragma once
// Converts the default of an Avro field from JSON to the binary encoding, so that it is decoded
// like a written value. Pure.
#include "engine/connectors/encoding/avro_schema.h"

namespace foreshard {

class AvroDefaults {
public:
    // Nothing: the value is not of this type, or isExhausted().
    std::optional<Bytes> encode(const AvroType& type, const JsonDocument& value);
    // Defaults can include each other, so the work of all calls is limited.
    bool isExhausted() const { return stepsLeft_ < 0; }

private:
    bool write(const AvroType& type, const JsonDocument& value, std::size_t depth);
    bool writeScalar(const AvroType& type, const JsonDocument& value);
    bool writeItems(const AvroType& type, const JsonDocument& value, std::size_t depth);
    void writeLong(std::int64_t value);
    void writeText(BytesView text);

    Bytes out_;
    std::int64_t stepsLeft_ = 4'000'000;
};

}  // namespace foreshard
