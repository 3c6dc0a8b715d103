#pragma once
// MessageRows writes a broker's message as one row that the parsers of files read: its value, and
// in front of it those fields of the message that are asked for (FORMAT.md). Pure.
#include "engine/common/base/bytes.h"
#include "engine/connectors/broker/feed_options.h"
#include "engine/common/model/rows/record.h"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace foreshard {

// Views; nothing stands for null.
struct BrokerMessage {
    BytesView topic;  // of NATS: the stream
    std::int32_t partition = 0;
    std::uint64_t offset = 0;
    std::optional<std::int64_t> timeMs;
    std::optional<BytesView> key;  // of NATS: the subject
    bool keyIsStable = true;       // false: the broker may spell it differently another time
    std::optional<BytesView> value;
    std::vector<std::optional<BytesView>> headers;  // by MessageRows::headerNames()
    std::optional<BytesView> decodedKey = {};
    BytesView fault = {};  // why the value cannot be decoded

    // Of time, value and a stable key.
    std::uint32_t checksum() const;
};

class MessageRows {
public:
    // kInvalid: the job, or a field to keep that no message has.
    static Result<MessageRows> make(const FeedOptions& options, const StreamSchema& schema,
                                    std::size_t source = 0);

    const std::vector<std::string>& headerNames() const { return headerNames_; }
    std::size_t rowBytesMax() const { return rowBytesMax_; }
    bool hasKey() const;
    bool keepsTombstones() const { return keepsTombstones_; }
    // Rows that `stored` wrote can be parsed in place of these.
    bool canReadRowsOf(const MessageRows& stored) const;
    // Of CSV; else empty.
    const Bytes& headerLine() const { return headerLine_; }
    // Appends the row with its line feed, and says why it is not to be parsed, if so.
    RejectReason write(const BrokerMessage& message, Bytes& out) const;

private:
    enum class Kind : std::uint8_t {
        kTopic,
        kPartition,
        kOffset,
        kTime,
        kKey,
        kKeyHex,
        kHeader,
        kTombstone
    };
    struct Field {
        Kind kind;
        std::string name;
        std::size_t header = 0;
        bool isOptional = false;  // a changelog can be read without it
    };

    // False: a message has no such field.
    bool addField(const std::string& name);
    void writeText(std::optional<BytesView> text, Bytes& out) const;
    void writeField(const Field& field, const BrokerMessage& message, Bytes& out) const;
    RejectReason writeJson(const BrokerMessage& message, Bytes& out) const;
    void writeLine(const BrokerMessage& message, Bytes& out) const;

    ValueFormat format_ = ValueFormat::kJson;
    std::size_t rowBytesMax_ = 0;
    bool keepsTombstones_ = false;  // as rows of a changelog
    std::size_t valueColumns_ = 0;  // of CSV
    std::vector<Field> fields_;
    std::vector<std::string> headerNames_;
    Bytes headerLine_;
    char delimiter_ = ',';
    char quote_ = '"';
    char escape_ = '"';
};

// A row of JSON with one more member in front, "_at": for who looks for a rejected message.
Bytes withOrigin(BytesView row, const std::string& origin);

}  // namespace foreshard
