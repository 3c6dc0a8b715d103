#pragma once
// A MessageReader converts the binary messages of one schema to JSON. Pure; for one thread.
#include "engine/common/base/bytes.h"
#include "engine/common/base/result.h"

#include <memory>
#include <span>

namespace foreshard {

struct SchemaText {
    std::string name;  // by which other schemas refer to it
    std::string text;
};

class MessageReader {
public:
    static constexpr std::size_t kDepthMax = 64;

    virtual ~MessageReader() = default;
    // Replaces `json`. `message` is what follows the schema id. kCorrupt: the message does not fit
    // the schema, is nested too deeply, or gives more than `bytesMax` bytes.
    virtual Status read(BytesView message, std::size_t bytesMax, Bytes& json) = 0;
};

// The last of `schemas` is the message's; each comes after those that it refers to. kInvalid.
Result<std::unique_ptr<MessageReader>> makeAvroReader(std::span<const SchemaText> schemas);
Result<std::unique_ptr<MessageReader>> makeProtobufReader(std::span<const SchemaText> schemas);

}  // namespace foreshard
