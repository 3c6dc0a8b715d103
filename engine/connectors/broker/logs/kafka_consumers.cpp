#include "engine/connectors/broker/logs/kafka_consumers.h"

#include "engine/connectors/broker/logs/kafka_producers.h"

#include <utility>

namespace foreshard {

LogFetcher::LogFetcher(std::shared_ptr<Consumer> consumer, std::string topic)
    : consumer_(std::move(consumer)),
      name_(std::move(topic)),
      topic_(rd_kafka_topic_new(consumer_->client->get(), name_.c_str(), nullptr))
{
    findLeader();  // otherwise the library does so a second later
}

LogFetcher::~LogFetcher()
{
    stop();
    const std::lock_guard lock(consumer_->mutex);
    consumer_->topics.erase(name_);
}

KafkaMessage LogFetcher::fetch(std::uint64_t position, int timeoutMs)
{
    if (next_ != position) {
        stop();
        if (rd_kafka_consume_start(topic_.get(), 0, static_cast<std::int64_t>(position)) != 0)
            return {};
    }
    rd_kafka_poll(consumer_->client->get(), 0);
    KafkaMessage message(rd_kafka_consume(topic_.get(), 0, timeoutMs));
    next_ = message ? position + 1 : position;
    return message;
}

void LogFetcher::stop()
{
    if (std::exchange(next_, std::nullopt)) rd_kafka_consume_stop(topic_.get(), 0);
}

void LogFetcher::findLeader()
{
    KafkaMetadata unused;
    rd_kafka_metadata(consumer_->client->get(), 0, topic_.get(), Into(unused), kLogRequestMs);
}

LogConsumers::LogConsumers(BrokerAddress address) : address_(std::move(address))
{
    address_.settings.erase("group.id");  // the source's settings may have one
}

Result<std::unique_ptr<LogFetcher>> LogConsumers::open(const std::string& topic, bool follows)
{
    FS_TRY(auto consumer, reserve(topic, follows));
    return std::make_unique<LogFetcher>(std::move(consumer), topic);
}

Result<std::shared_ptr<LogFetcher::Consumer>> LogConsumers::reserve(const std::string& topic,
                                                                    bool follows)
{
    const std::lock_guard lock(mutex_);
    std::erase_if(consumers_, [](const auto& known) { return known.expired(); });
    for (const auto& known : consumers_) {
        const std::shared_ptr<LogFetcher::Consumer> shared = known.lock();
        if (!shared || shared->follows != follows) continue;
        const std::lock_guard topicsLock(shared->mutex);
        if (shared->topics.insert(topic).second) return known.lock();
    }
    const KafkaRole role{RD_KAFKA_CONSUMER,
                         {{"fetch.wait.max.ms", follows ? "500" : "100"},
                          {"fetch.error.backoff.ms", "100"},
                          {"socket.timeout.ms", std::to_string(kLogRequestMs)}},
                         {{"allow.auto.create.topics", "false"},
                          {"auto.offset.reset", "error"},
                          {"auto.commit.enable", "false"}}};
    auto consumer = std::make_shared<LogFetcher::Consumer>();
    FS_TRY(consumer->client, KafkaClient::open(address_, role));
    consumer->follows = follows;
    consumer->topics.insert(topic);
    consumers_.push_back(consumer);
    return consumer;
}

}  // namespace foreshard
