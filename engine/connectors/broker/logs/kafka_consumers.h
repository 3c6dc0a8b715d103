#pragma once
// The consumers that all Kafka logs of a process share. A consumer lives while a log uses it.
#include "engine/connectors/broker/kafka/kafka_client.h"

#include <set>
#include <vector>

namespace foreshard {

// Fetches one topic. One thread at a time.
class LogFetcher {
public:
    struct Consumer {
        std::unique_ptr<KafkaClient> client;
        bool follows = false;
        std::mutex mutex;              // guards `topics`
        std::set<std::string> topics;  // a client has only one position in each
    };

    // REQUIRES: the caller has added `topic` to the consumer's topics.
    LogFetcher(std::shared_ptr<Consumer> consumer, std::string topic);
    ~LogFetcher();

    // Null after the timeout.
    KafkaMessage fetch(std::uint64_t position, int timeoutMs);
    void stop();
    void findLeader();
    bool follows() const { return consumer_->follows; }

private:
    std::shared_ptr<Consumer> consumer_;
    std::string name_;
    KafkaTopic topic_;
    std::optional<std::uint64_t> next_;
};

// Any thread.
class LogConsumers {
public:
    explicit LogConsumers(BrokerAddress address);

    // `follows`: the reader waits at the end of the log. Long polls make that cheap, but a change
    // of position waits for the running poll, so other readers get a consumer with short polls.
    Result<std::unique_ptr<LogFetcher>> open(const std::string& topic, bool follows);

private:
    Result<std::shared_ptr<LogFetcher::Consumer>> reserve(const std::string& topic, bool follows);

    BrokerAddress address_;
    std::mutex mutex_;  // guards consumers_
    std::vector<std::weak_ptr<LogFetcher::Consumer>> consumers_;
};

}  // namespace foreshard
