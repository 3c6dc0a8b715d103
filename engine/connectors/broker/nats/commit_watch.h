#pragma once
// CommitWatch holds back the deliveries from a pushed table's stream until they are committed or
// abandoned. It asks the commit log while the newest ones are undecided. On one thread; the client
// outlives it. Errors are those of NatsConsumer, and kGap after a loss of rows.
#include "engine/connectors/broker/commit_record.h"
#include "engine/connectors/broker/nats/nats_client.h"

#include <vector>

namespace foreshard {

struct NatsDelivery {
    NatsMessage message;
    std::uint64_t sequence = 0;  // in the stream
    std::uint64_t number = 0;    // of the consumer's deliveries
    std::int64_t timeNanos = 0;
    std::uint64_t pending = 0;  // messages that the consumer had left
    bool isAbandoned = false;   // see WholeWrites
};

class CommitWatch final : private TableMessages {
public:
    CommitWatch(const NatsClient& client, std::string stream);

    // Checks that the message before position `taken`, which a job has, is still committed.
    Status open(std::uint64_t taken);
    // Returns the deliveries that are now decided.
    Result<std::vector<NatsDelivery>> decide(std::vector<NatsDelivery> arrived);
    // Until decide() should be called again, even without deliveries.
    std::optional<Nanos> timeToAsk() const;

    std::optional<std::uint64_t> firstRetained() const { return writes_.firstRetained(); }
    const TableSight& sight() const { return sight_; }

private:
    using Clock = std::chrono::steady_clock;

    Result<std::uint64_t> end() override;
    Result<Bytes> messageAt(std::uint64_t position) override;
    // False: the log is behind the stream.
    Result<bool> ask();
    Error trouble(const std::string& why) const;

    const NatsClient& client_;
    std::string stream_;
    TableSight sight_;
    WholeWrites<NatsDelivery> writes_;
    std::uint64_t delivered_ = 0;  // the position after the newest delivery
    Nanos pause_{0};
    Clock::time_point askAt_;
};

}  // namespace foreshard
