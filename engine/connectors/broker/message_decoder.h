#pragma once
// MessageDecoder converts messages in Confluent's framing to JSON: a zero byte, a big-endian schema
// id of four bytes, and the encoded value. It runs on the feed's thread.
#include "engine/connectors/broker/message_rows.h"
#include "engine/connectors/broker/schema_cache.h"

namespace foreshard {

class MessageDecoder {
public:
    MessageDecoder(const FeedOptions& options, const MessageRows& rows,
                   std::function<bool()> isClosed);

    // The result's views are valid until the next call. A damaged message gets its `fault`.
    // kUnavailable: try again; any other error ends the source.
    Result<BrokerMessage> decode(BrokerMessage message);

private:
    // Fills key_ or value_.
    // kCorrupt: the message is damaged. kNotFound: its schema is missing or unusable.
    Status toJson(BytesView framed, BytesView topic, bool isKey);

    SchemaCache schemas_;
    std::size_t bytesMax_;
    bool decodesKeys_;
    bool skipsUnknown_;
    bool forCut_;  // see DecodingRules
    Bytes key_, value_;
};

}  // namespace foreshard
