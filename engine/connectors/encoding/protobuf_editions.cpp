#include "engine/connectors/encoding/protobuf_editions.h"

#include <algorithm>
#include <cctype>
#include <string_view>

namespace foreshard {
namespace {

namespace pb = google::protobuf;

// Precedes the name of an open enum in a field's JSON name, which has no other use here.
constexpr std::string_view kOpenEnumMark = "enum ";

// The features that affect decoding. Only files and fields can set them.
struct EditionFeatures {
    bool implicitPresence = false;
    bool delimited = false;

    EditionFeatures with(const pb::RepeatedPtrField<pb::UninterpretedOption>& options) const
    {
        EditionFeatures own = *this;
        for (const pb::UninterpretedOption& option : options) {
            if (option.name_size() == 0 || option.name(0).name_part() != "features") continue;
            const std::string value = option.identifier_value() + option.aggregate_value();
            const auto has = [&](const char* word) {
                return value.find(word) != std::string::npos;
            };
            if (has("IMPLICIT") || has("EXPLICIT") || has("LEGACY_REQUIRED"))
                own.implicitPresence = has("IMPLICIT");
            if (has("DELIMITED") || has("LENGTH_PREFIXED")) own.delimited = has("DELIMITED");
        }
        return own;
    }
};

void applyToField(EditionFeatures features, const pb::FieldDescriptor& resolved,
                  pb::FieldDescriptorProto& field)
{
    if (resolved.message_type() != nullptr) {
        const bool inMap = resolved.is_map() || resolved.containing_type()->options().map_entry();
        if (features.delimited && !inMap) field.set_type(pb::FieldDescriptorProto::TYPE_GROUP);
        return;
    }
    if (const pb::EnumDescriptor* const type = resolved.enum_type()) {
        field.set_type(pb::FieldDescriptorProto::TYPE_INT32);
        field.clear_type_name();
        field.set_json_name(std::string(kOpenEnumMark) + type->full_name());
        if (field.has_default_value())
            field.set_default_value(std::to_string(resolved.default_value_enum()->number()));
    }
    if (!features.implicitPresence || resolved.is_repeated() || field.has_oneof_index()) return;
    // An unset field with a declared default is not null.
    const bool isText = resolved.cpp_type() == pb::FieldDescriptor::CPPTYPE_STRING;
    const bool isBool = resolved.cpp_type() == pb::FieldDescriptor::CPPTYPE_BOOL;
    field.set_default_value(isText ? "" : isBool ? "false" : "0");
}

void applyToMessage(EditionFeatures features, const pb::DescriptorProto& written,
                    const pb::Descriptor& resolved, pb::DescriptorProto& message)
{
    for (int i = 0; i < message.field_size(); ++i)
        applyToField(features.with(written.field(i).options().uninterpreted_option()),
                     *resolved.field(i), *message.mutable_field(i));
    for (int i = 0; i < message.nested_type_size(); ++i)
        applyToMessage(features, written.nested_type(i), *resolved.nested_type(i),
                       *message.mutable_nested_type(i));
}

}  // namespace

std::optional<std::string> editionAsProto3(const std::vector<ProtoToken>& tokens)
{
    const auto isAny = [&tokens](std::size_t i, std::initializer_list<std::string_view> words) {
        return i < tokens.size() && std::ranges::count(words, tokens[i].text) > 0;
    };
    if (!isAny(0, {"edition"}) || !isAny(2, {"\"2023\"", "'2023'", "\"2024\"", "'2024'"}))
        return std::nullopt;
    std::string text = "syntax = 'proto3'";
    int line = 0;
    bool inReservedNames = false;
    for (std::size_t i = 3; i < tokens.size(); ++i) {
        const std::string& word = tokens[i].text;
        if (isAny(i, {"export", "local"}) && isAny(i + 1, {"message", "enum"})
            && isAny(i + 3, {"{"}))
            continue;
        if (word == "option" && isAny(i - 1, {"import"})) continue;
        const bool isName =
            std::isalpha(static_cast<unsigned char>(word[0])) != 0 || word[0] == '_';
        if (word == ";") inReservedNames = false;
        if (isName && isAny(i - 1, {"reserved"}) && isAny(i + 1, {",", ";"}))
            inReservedNames = true;
        for (; line < tokens[i].line; ++line)
            text += '\n';
        const char* const quote = inReservedNames && isName ? "'" : "";
        text.append(" ").append(quote).append(word).append(quote);
    }
    return text;
}

void applyEditionFeatures(const pb::FileDescriptorProto& written, bool isEdition,
                          const pb::FileDescriptor& resolved, pb::FileDescriptorProto& file)
{
    const EditionFeatures features =
        EditionFeatures{!isEdition}.with(written.options().uninterpreted_option());
    for (int i = 0; i < file.message_type_size(); ++i)
        applyToMessage(features, written.message_type(i), *resolved.message_type(i),
                       *file.mutable_message_type(i));
}

const pb::EnumDescriptor* openEnumOf(const pb::FieldDescriptor& field)
{
    if (!field.has_json_name() || !field.json_name().starts_with(kOpenEnumMark)) return nullptr;
    return field.file()->pool()->FindEnumTypeByName(field.json_name().substr(kOpenEnumMark.size()));
}

}  // namespace foreshard
