#include "engine/connectors/encoding/avro_schema.h"

#include <algorithm>
#include <array>
#include <set>

namespace foreshard {
namespace {

// In the order of AvroType::Kind.
constexpr std::array<BytesView, 13> kAvroKinds = {"null",   "boolean", "int",    "long",  "float",
                                                  "double", "bytes",   "string", "array", "map",
                                                  "record", "enum",    "fixed"};
constexpr std::size_t kAvroNameBytesMax = 1024;

std::string avroFullName(const std::string& name, const std::string& space)
{
    return space.empty() || name.find('.') != std::string::npos ? name : space + '.' + name;
}

void readLogicalType(const JsonDocument& json, AvroType& type)
{
    const std::string& logical = json["logicalType"].text;
    type.time = LogicalTime::named(logical.empty() ? json["connect.name"].text : logical);
    type.isUuid = logical == "uuid";
    if (logical == "decimal") type.scale = json["scale"].integer().value_or(0);
}

}  // namespace

Result<AvroType*> AvroSchema::add(BytesView text)
{
    const std::optional<JsonDocument> json = JsonDocument::parse(text);
    if (!json) return Error{Errc::kInvalid, "it is not valid JSON, or is nested too deeply"};
    return parse(*json, "");
}

Result<AvroType*> AvroSchema::parse(const JsonDocument& json, const std::string& space)
{
    using Kind = AvroType::Kind;
    if (json.kind == JsonDocument::Kind::kArray) {
        AvroType& type = types_.emplace_back();
        type.kind = Kind::kUnion;
        for (const JsonDocument& branch : json.items) {
            FS_TRY_STATUS(addMember(branch, space, type));
            if (type.members.back().type->kind == Kind::kUnion)
                return Error{Errc::kInvalid, "a union contains another union"};
            if (type.members.back().type->kind == Kind::kRecord) ++type.recordBranches;
        }
        return &type;
    }
    const bool isObject = json.kind == JsonDocument::Kind::kObject;
    const JsonDocument& name = isObject ? json["type"] : json;
    if (name.kind != JsonDocument::Kind::kScalar) return parse(name, space);
    const auto kind =
        static_cast<Kind>(std::ranges::find(kAvroKinds, name.text) - kAvroKinds.begin());
    if (kind > (isObject ? Kind::kFixed : Kind::kString)) {
        for (const std::string& full : {avroFullName(name.text, space), name.text})
            if (const auto found = byName_.find(full); found != byName_.end()) return found->second;
        return Error{Errc::kInvalid, "the type '" + name.text + "' is not defined"};
    }
    AvroType& type = types_.emplace_back();
    type.kind = kind;
    readLogicalType(json, type);
    if (kind == Kind::kArray) FS_TRY_STATUS(addMember(json["items"], space, type));
    if (kind == Kind::kMap) FS_TRY_STATUS(addMember(json["values"], space, type));
    if (kind >= Kind::kRecord) FS_TRY_STATUS(parseNamed(json, space, type));
    return &type;
}

Status AvroSchema::addMember(const JsonDocument& json, const std::string& space, AvroType& type)
{
    FS_TRY(AvroType* const member, parse(json, space));
    type.members.push_back({member});
    return {};
}

Status AvroSchema::parseNamed(const JsonDocument& json, std::string space, AvroType& type)
{
    if (!json["namespace"].name.empty()) space = json["namespace"].text;
    const std::string name = avroFullName(json["name"].text, space);
    if (json["name"].text.empty() || name.size() > kAvroNameBytesMax)
        return Error{Errc::kInvalid, "a type's name is missing or longer than 1024 bytes"};
    const std::size_t dot = name.rfind('.');
    space = name.substr(0, dot == std::string::npos ? 0 : dot);
    byName_[name] = &type;
    type.name = name;
    for (const JsonDocument& alias : json["aliases"].items)
        type.aliases.push_back(alias.text);
    if (type.kind == AvroType::Kind::kFixed) {
        const std::int64_t size = json["size"].integer().value_or(-1);
        type.size = static_cast<std::uint64_t>(size);
        return size >= 0 ? Status{} : Error{Errc::kInvalid, name + " has no valid size"};
    }
    if (type.kind == AvroType::Kind::kEnum) {
        type.defaultSymbol = json["default"].text;
        for (const JsonDocument& symbol : json["symbols"].items)
            type.members.push_back({nullptr, symbol.text});
        return {};
    }
    std::set<std::string> names;
    for (const JsonDocument& field : json["fields"].items)
        names.insert(field["name"].text);
    for (const JsonDocument& field : json["fields"].items) {
        FS_TRY_STATUS(addMember(field["type"], space, type));
        type.members.back().name = field["name"].text;
        if (!field["default"].name.empty()) type.members.back().defaultValue = field["default"];
        for (const JsonDocument& alias : field["aliases"].items)
            if (names.insert(alias.text).second) type.members.back().aliases.push_back(alias.text);
    }
    type.hasNameField = names.contains(kRecordNameField);
    return {};
}

}  // namespace foreshard
