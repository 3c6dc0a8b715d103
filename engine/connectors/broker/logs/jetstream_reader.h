#pragma once
// Reads consecutive messages of a log's stream through an ephemeral pull consumer. Unlike the
// source's NatsConsumer, it needs no thread, and its requests overlap, so that no message waits
// for the next request. One thread at a time; the link outlives the reader.
#include "engine/common/env/broker_log.h"
#include "engine/connectors/broker/nats/shared_nats.h"

namespace foreshard {

class JetStreamReader {
public:
    JetStreamReader(NatsLink& link, std::string stream, std::uint64_t from);
    ~JetStreamReader();

    // False: the server has refused the consumer, or has not answered.
    bool open();
    std::uint64_t position() const { return position_; }
    // As BrokerLog::read() at position(). Nothing: the consumer is lost or has skipped a message,
    // and the reader is of no further use.
    std::optional<std::vector<LogMessage>> read(std::size_t bytesMax, Nanos wait);

private:
    using Clock = NatsLink::Clock;

    bool renewRequest();
    bool take(const NatsMessage& message, std::vector<LogMessage>& messages);

    NatsLink& link_;
    NatsMailbox mailbox_;
    std::string stream_;
    std::string consumer_;
    std::uint64_t position_;
    std::int64_t batch_ = 8192;
    std::int64_t awaited_ = 0;  // messages of the newest request
    std::uint64_t requests_ = 0;
    int unanswered_ = 0;  // requests since the server was last heard
    Clock::time_point renewAt_;
};

}  // namespace foreshard
