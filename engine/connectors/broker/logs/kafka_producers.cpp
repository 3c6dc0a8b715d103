#include "engine/connectors/broker/logs/kafka_producers.h"

#include <algorithm>
#include <utility>

namespace foreshard {
namespace {

constexpr int kProducerConnections = 6;  // unless there are more brokers
constexpr int kProducersMax = 3;         // each has at least four threads

}  // namespace

Result<std::unique_ptr<LogProducer>> LogProducer::open(const BrokerAddress& address)
{
    // A retry inside the library could store a message twice and still report success.
    const std::string timeout = std::to_string(kLogRequestMs);
    const KafkaRole role{RD_KAFKA_PRODUCER,
                         {{"linger.ms", "0"},
                          {"socket.nagle.disable", "true"},
                          {"message.timeout.ms", timeout},
                          {"request.timeout.ms", timeout},
                          {"socket.timeout.ms", timeout}},
                         {{"request.required.acks", "all"},
                          {"retries", "0"},
                          {"allow.auto.create.topics", "false"},
                          {"enabled_events", std::to_string(RD_KAFKA_EVENT_DR)}}};
    FS_TRY(auto opened, KafkaClient::open(address, role));
    return std::make_unique<LogProducer>(std::move(opened));
}

LogProducer::LogProducer(std::unique_ptr<KafkaClient> client)
    : client_(std::move(client)), events_(rd_kafka_queue_get_main(client_->get()))
{
}

std::shared_ptr<const LogProducer::Delivery> LogProducer::send(rd_kafka_topic_t* topic,
                                                               const std::vector<Bytes>& messages)
{
    auto delivery = std::make_shared<Delivery>();
    delivery->reports.resize(messages.size());
    const std::lock_guard lock(mutex_);
    for (std::size_t i = 0; i < messages.size(); ++i) {
        Report& report = delivery->reports[i];
        if (rd_kafka_produce(topic, 0, RD_KAFKA_MSG_F_COPY, const_cast<char*>(messages[i].data()),
                             messages[i].size(), nullptr, 0, &report)
            != 0) {
            report.code = rd_kafka_last_error();
            continue;
        }
        ++delivery->missing;
        unreported_.emplace(&report, delivery);
    }
    return delivery;
}

const std::vector<LogProducer::Report>& LogProducer::await(const Delivery& delivery)
{
    std::unique_lock lock(mutex_);
    for (;;) {
        polled_.wait(lock, [&] { return delivery.missing == 0 || !polling_; });
        if (delivery.missing == 0) return delivery.reports;
        polling_ = true;
        lock.unlock();
        const KafkaEvent event(rd_kafka_queue_poll(events_.get(), kLogRequestMs));
        lock.lock();
        polling_ = false;
        polled_.notify_all();
        if (rd_kafka_event_type(event.get()) != RD_KAFKA_EVENT_DR) continue;
        while (const rd_kafka_message_t* message = rd_kafka_event_message_next(event.get())) {
            const auto entry = unreported_.find(static_cast<Report*>(message->_private));
            FS_CHECK(entry != unreported_.end());
            *entry->first = {message->err, message->offset};
            --entry->second->missing;
            unreported_.erase(entry);
        }
    }
}

std::optional<Error> LogProducer::takeTrouble()
{
    const std::lock_guard lock(mutex_);
    // This poll would discard delivery reports.
    if (unreported_.empty()) rd_kafka_poll(client_->get(), 0);
    return client_->takeTrouble();
}

LogProducers::LogProducers(BrokerAddress address, std::unique_ptr<LogProducer> first)
    : address_(std::move(address)), first_(*first)
{
    all_.push_back(std::move(first));
}

LogProducer& LogProducers::assign(std::int32_t leader, int brokers)
{
    const int count = std::clamp(kProducerConnections / std::max(brokers, 1), 1, kProducersMax);
    const std::lock_guard lock(mutex_);
    const std::size_t index = logsByLeader_[leader]++ % static_cast<std::size_t>(count);
    if (index < all_.size()) return *all_[index];
    Result<std::unique_ptr<LogProducer>> opened = LogProducer::open(address_);
    // Without a further producer, appends are only slower.
    return opened.ok() ? *all_.emplace_back(std::move(*opened)) : first_;
}

}  // namespace foreshard
