#pragma once
// ProtobufSchema compiles .proto texts, with the imports that a schema registry provides by itself.
#include "engine/connectors/encoding/message_reader.h"

#include <google/protobuf/descriptor.h>
#include <google/protobuf/descriptor.pb.h>

namespace foreshard {

class ProtobufSchema {
public:
    // kInvalid.
    Status add(const SchemaText& schema);
    // Removes the message indexes of Confluent's framing from `message`, and returns their type in
    // the file that was added last. Null: there is no such type.
    const google::protobuf::Descriptor* takeType(BytesView& message) const;

private:
    Status addImport(const std::string& name);
    Status translateEdition(const google::protobuf::FileDescriptorProto& written, bool isEdition,
                            google::protobuf::FileDescriptorProto& file);
    Status build(const google::protobuf::FileDescriptorProto& file);

    google::protobuf::DescriptorPool pool_;
    google::protobuf::FileDescriptorProto written_;
    const google::protobuf::FileDescriptor* file_ = nullptr;
    int definitions_ = 0;
    bool hasEditions_ = false;
};

}  // namespace foreshard
