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

    friend bool operator==(const SchemaText&, const SchemaText&) = default;
};

// The member that holds a record's full name.
inline constexpr char kRecordNameField[] = "_type";

struct DecodingRules {
    // Avro: resolves against this schema, which comes after its references. May be empty.
    std::span<const SchemaText> readerSchema = {};
    bool namesRoot = false;  // the outermost record gets kRecordNameField
    // Adds no nested aliases or record names, because the key's text identifies stored rows.
    bool isKey = false;
    // Gives the same bytes as release 0.3.0, whose cuts are verified by checksums.
    bool forCut = false;
};

class MessageReader {
public:
    static constexpr std::size_t kDepthMax = 64;

    virtual ~MessageReader() = default;
    // Replaces `json`. `message` is what follows the schema id. kCorrupt: the message does not fit
    // the schema, is nested too deeply, or gives more than `bytesMax` bytes.
    virtual Status read(BytesView message, std::size_t bytesMax, Bytes& json) = 0;
    // Avro: the full name of the outermost record, if there is one.
    virtual std::string recordName() const = 0;
    // Whether DecodingRules::readerSchema describes the same type as the writer's schema.
    virtual bool isResolved() const = 0;
};

// The last of `schemas` is the message's; each comes after those that it refers to. kInvalid.
Result<std::unique_ptr<MessageReader>> makeAvroReader(std::span<const SchemaText> schemas,
                                                      const DecodingRules& rules);
Result<std::unique_ptr<MessageReader>> makeProtobufReader(std::span<const SchemaText> schemas,
                                                          const DecodingRules& rules);

}  // namespace foreshard
