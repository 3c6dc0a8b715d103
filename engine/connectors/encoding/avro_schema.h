#pragma once
// AvroSchema is a parsed schema of the Apache Avro 1.12 specification. Pure.
#include "engine/connectors/encoding/json_document.h"
#include "engine/connectors/encoding/logical_values.h"
#include "engine/connectors/encoding/message_reader.h"

#include <deque>
#include <map>

namespace foreshard {

struct AvroType {
    enum class Kind : std::uint8_t {
        kNull,
        kBoolean,
        kInt,
        kLong,
        kFloat,
        kDouble,
        kBytes,
        kString,
        kArray,
        kMap,
        kRecord,
        kEnum,
        kFixed,
        kUnion
    };
    // A field, a branch, a symbol, or the items of an array or map.
    struct Member {
        AvroType* type = nullptr;
        std::string name = {};
        std::vector<std::string> aliases = {};
        std::optional<JsonDocument> defaultValue = {};
        // Of a field that only the reader's schema has: its default in the binary encoding.
        std::optional<Bytes> constant = {};
    };

    Kind kind = Kind::kNull;
    std::string name;  // with its namespace
    std::vector<std::string> aliases;
    std::vector<Member> members;
    std::string defaultSymbol;
    bool hasNameField = false;       // a record with its own field kRecordNameField
    std::size_t recordBranches = 0;  // of a union
    std::uint64_t size = 0;          // of a fixed
    std::optional<LogicalTime> time;
    std::optional<std::int64_t> scale;  // of a decimal
    bool isUuid = false;
};

class AvroSchema {
public:
    // The type lives as long as this object, and may use the names of earlier calls. kInvalid.
    Result<AvroType*> add(BytesView text);

private:
    Result<AvroType*> parse(const JsonDocument& json, const std::string& space);
    Status parseNamed(const JsonDocument& json, std::string space, AvroType& type);
    Status addMember(const JsonDocument& json, const std::string& space, AvroType& type);

    std::deque<AvroType> types_;
    std::map<std::string, AvroType*> byName_;
};

}  // namespace foreshard
