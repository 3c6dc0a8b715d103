#include "engine/connectors/encoding/protobuf_schema.h"

#include "engine/common/wire/varint.h"
#include "engine/connectors/encoding/protobuf_editions.h"
#include "engine/connectors/encoding/protobuf_imports.h"

#include <google/protobuf/compiler/parser.h>
#include <google/protobuf/io/tokenizer.h>
#include <google/protobuf/io/zero_copy_stream_impl_lite.h>

namespace foreshard {
namespace {

namespace pb = google::protobuf;

struct FirstProtoError final : pb::io::ErrorCollector, pb::DescriptorPool::ErrorCollector {
    void AddError(int line, int /*column*/, const std::string& message) override
    {
        if (text.empty()) text = "line " + std::to_string(line + 1) + ": " + message;
    }
    void AddError(const std::string& /*file*/, const std::string& element,
                  const pb::Message* /*descriptor*/, ErrorLocation /*location*/,
                  const std::string& message) override
    {
        if (text.empty()) text = element + ": " + message;
    }

    std::string text;
};

// The library's parser and its message factory recurse without a limit.
Result<std::vector<ProtoToken>> checkedProtoTokens(const std::string& text, int& definitions)
{
    constexpr int kDefinitionsMax = 2000;
    constexpr int kBracesMax = 30;
    FirstProtoError error;
    pb::io::ArrayInputStream in(text.data(), static_cast<int>(text.size()));
    pb::io::Tokenizer tokens(&in, &error);
    std::vector<ProtoToken> all;
    for (int depth = 0; error.text.empty() && tokens.Next();) {
        all.push_back({tokens.current().text, tokens.current().line});
        if (tokens.current().text == "}" && depth > 0) --depth;
        if (tokens.current().text == "{" && ++depth > kBracesMax)
            error.text = "its definitions are nested more than 30 levels deep";
        if ((tokens.current().text == "message" || tokens.current().text == "group")
            && ++definitions > kDefinitionsMax)
            error.text = "it defines more than 2000 messages";
    }
    if (!error.text.empty()) return Error{Errc::kInvalid, error.text};
    return all;
}

template <class Options>
void keepOnlyOption(Options& options, const char* name)
{
    auto& all = *options.mutable_uninterpreted_option();
    const auto isOther = [name](const pb::UninterpretedOption& one) {
        return one.name_size() != 1 || one.name(0).name_part() != name;
    };
    all.erase(std::remove_if(all.begin(), all.end(), isOther), all.end());
}

// Options and extensions do not change how fields are decoded, and often need further imports.
template <class Scope>
void dropOptions(Scope& scope, pb::RepeatedPtrField<pb::DescriptorProto>& messages)
{
    scope.clear_extension();
    for (pb::EnumDescriptorProto& type : *scope.mutable_enum_type()) {
        keepOnlyOption(*type.mutable_options(), "allow_alias");
        for (auto& value : *type.mutable_value())
            value.clear_options();
    }
    for (pb::DescriptorProto& message : messages) {
        keepOnlyOption(*message.mutable_options(), "map_entry");
        message.clear_extension_range();
        for (auto& field : *message.mutable_field())
            field.clear_options();
        for (auto& oneof : *message.mutable_oneof_decl())
            oneof.clear_options();
        dropOptions(message, *message.mutable_nested_type());
    }
}

// Each such field stays in the oneof that the parser has generated for it.
void dropProto3Optional(pb::RepeatedPtrField<pb::DescriptorProto>& messages)
{
    for (pb::DescriptorProto& message : messages) {
        for (auto& field : *message.mutable_field())
            field.clear_proto3_optional();
        dropProto3Optional(*message.mutable_nested_type());
    }
}

}  // namespace

Status ProtobufSchema::add(const SchemaText& schema)
{
    if (pool_.FindFileByName(schema.name) != nullptr) return {};
    FS_TRY(const auto words, checkedProtoTokens(schema.text, definitions_));
    const std::optional<std::string> edition = editionAsProto3(words);
    if (!edition && !words.empty() && words.front().text == "edition")
        return Error{Errc::kInvalid, "its edition is neither 2023 nor 2024"};
    const std::string& text = edition ? *edition : schema.text;
    FirstProtoError error;
    pb::io::ArrayInputStream in(text.data(), static_cast<int>(text.size()));
    pb::io::Tokenizer tokens(&in, &error);
    pb::compiler::Parser parser;
    parser.RecordErrorsTo(&error);
    pb::FileDescriptorProto file;
    if (!parser.Parse(&tokens, &file)) return Error{Errc::kInvalid, error.text};
    file.set_name(schema.name);
    file.clear_service();
    file.clear_source_code_info();
    file.clear_weak_dependency();
    const pb::FileDescriptorProto withOptions = file;
    file.clear_options();
    dropOptions(file, *file.mutable_message_type());
    // A proto3 file cannot use the enums of a translated file, so it is translated too.
    hasEditions_ = hasEditions_ || edition.has_value();
    if (hasEditions_ && file.syntax() == "proto3")
        FS_TRY_STATUS(translateEdition(withOptions, edition.has_value(), file));
    FS_TRY_STATUS(build(file));
    written_ = std::move(file);
    return {};
}

// The text does not tell enum fields from message fields, so a trial build resolves the types.
Status ProtobufSchema::translateEdition(const pb::FileDescriptorProto& written, bool isEdition,
                                        pb::FileDescriptorProto& file)
{
    file.set_syntax("proto2");
    dropProto3Optional(*file.mutable_message_type());
    for (const std::string& name : file.dependency())
        FS_TRY_STATUS(addImport(name));
    FirstProtoError error;
    pb::DescriptorPool trial(&pool_);
    const pb::FileDescriptor* const resolved = trial.BuildFileCollectingErrors(file, &error);
    if (resolved == nullptr) return Error{Errc::kInvalid, error.text};
    applyEditionFeatures(written, isEdition, *resolved, file);
    return {};
}

Status ProtobufSchema::build(const pb::FileDescriptorProto& file)
{
    for (const std::string& name : file.dependency())
        FS_TRY_STATUS(addImport(name));
    FirstProtoError error;
    file_ = pool_.BuildFileCollectingErrors(file, &error);
    return file_ != nullptr ? Status{} : Error{Errc::kInvalid, error.text};
}

// An unknown import is an empty file, which is an error only if a field needs one of its types.
Status ProtobufSchema::addImport(const std::string& name)
{
    if (pool_.FindFileByName(name) != nullptr) return {};
    if (const auto text = builtInProtoFile(name)) return add({name, *text});
    pb::FileDescriptorProto file;
    file.set_name(name);
    if (const auto* const bundled = pb::DescriptorPool::generated_pool()->FindFileByName(name))
        bundled->CopyTo(&file);
    return build(file);
}

const pb::Descriptor* ProtobufSchema::takeType(BytesView& message) const
{
    // These numbers are zigzag-encoded, so they are doubled. An empty list stands for [0].
    NumberReader in(message);
    const std::uint64_t length = takeVarint(in);
    const auto* candidates = &written_.message_type();
    const pb::Descriptor* type = nullptr;
    for (std::uint64_t level = 0; level == 0 || level < length / 2; ++level) {
        std::uint64_t index = length == 0 ? 0 : takeVarint(in);
        if (!in.ok() || (length | index) % 2 != 0) return nullptr;
        index /= 2;
        // The types that the parser generates for maps are not counted.
        int at = 0;
        while (at < candidates->size()
               && (candidates->Get(at).options().map_entry() || index-- > 0))
            ++at;
        if (at == candidates->size()) return nullptr;
        type = type == nullptr ? file_->message_type(at) : type->nested_type(at);
        candidates = &candidates->Get(at).nested_type();
    }
    message = in.rest();
    return type;
}

}  // namespace foreshard
