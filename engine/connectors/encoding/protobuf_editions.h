#pragma once
// Translates Protobuf editions to proto2, because Debian's libprotobuf predates them. Pure.
#include <google/protobuf/descriptor.h>
#include <google/protobuf/descriptor.pb.h>
#include <optional>
#include <string>
#include <vector>

namespace foreshard {

// Rewrites the tokens of edition 2023 or 2024 so that the proto3 parser accepts them. Lines keep
// their numbers. Nothing: the file is not of these editions.
struct ProtoToken {
    std::string text;
    int line = 0;
};
std::optional<std::string> editionAsProto3(const std::vector<ProtoToken>& tokens);

// Applies the features of `written`, which still has its options, to the fields of `file`.
// `resolved` is `file` after it was built as proto2.
void applyEditionFeatures(const google::protobuf::FileDescriptorProto& written, bool isEdition,
                          const google::protobuf::FileDescriptor& resolved,
                          google::protobuf::FileDescriptorProto& file);

// Proto2 has no open enums, so such a field becomes an int32. Null for any other field.
const google::protobuf::EnumDescriptor* openEnumOf(const google::protobuf::FieldDescriptor& field);

}  // namespace foreshard
