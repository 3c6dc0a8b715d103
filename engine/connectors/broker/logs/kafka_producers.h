#pragma once
// The producers that all Kafka logs of a process share. Any thread.
#include "engine/common/base/bytes.h"
#include "engine/connectors/broker/kafka/kafka_client.h"

#include <condition_variable>
#include <map>
#include <vector>

namespace foreshard {

// The timeout of every request for a log.
inline constexpr int kLogRequestMs = 4000;

class LogProducer {
public:
    struct Report {
        rd_kafka_resp_err_t code = RD_KAFKA_RESP_ERR_NO_ERROR;
        std::int64_t offset = 0;
    };
    struct Delivery {
        std::vector<Report> reports;
        std::size_t missing = 0;
    };

    // Waits for nothing. kInvalid: a setting.
    static Result<std::unique_ptr<LogProducer>> open(const BrokerAddress& address);
    explicit LogProducer(std::unique_ptr<KafkaClient> client);

    KafkaClient& client() const { return *client_; }
    std::shared_ptr<const Delivery> send(rd_kafka_topic_t* topic,
                                         const std::vector<Bytes>& messages);
    // Returns a report for each message. One of the waiting threads polls for all of them.
    const std::vector<Report>& await(const Delivery& delivery);
    // As KafkaClient::takeTrouble().
    std::optional<Error> takeTrouble();

private:
    std::unique_ptr<KafkaClient> client_;
    KafkaQueue events_;
    std::mutex mutex_;  // guards the members below and the deliveries
    std::condition_variable polled_;
    bool polling_ = false;
    std::map<Report*, std::shared_ptr<Delivery>> unreported_;
};

// A broker serves one request of a connection at a time, and librdkafka sends one request per
// topic. So the logs of one leader are spread over several producers, within a connection budget.
class LogProducers {
public:
    LogProducers(BrokerAddress address, std::unique_ptr<LogProducer> first);

    // Also serves requests that a broker answers at once.
    LogProducer& first() const { return first_; }
    // The producer for one more log of `leader`, which is one of `brokers`.
    LogProducer& assign(std::int32_t leader, int brokers);

private:
    const BrokerAddress address_;
    LogProducer& first_;
    std::mutex mutex_;  // guards the members below
    std::vector<std::unique_ptr<LogProducer>> all_;
    std::map<std::int32_t, std::size_t> logsByLeader_;
};

}  // namespace foreshard
