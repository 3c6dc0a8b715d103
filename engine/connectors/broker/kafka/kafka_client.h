#pragma once
// A client of librdkafka with the user's settings, and owners for that library's objects, which
// must all be gone before their client. Any thread.
#include "engine/connectors/broker/broker_address.h"
#include "engine/connectors/broker/handle.h"

#include <atomic>
#include <librdkafka/rdkafka.h>
#include <memory>
#include <mutex>
#include <optional>

namespace foreshard {

using KafkaTopic = Handle<rd_kafka_topic_t, rd_kafka_topic_destroy>;
using KafkaQueue = Handle<rd_kafka_queue_t, rd_kafka_queue_destroy>;
using KafkaMessage = Handle<rd_kafka_message_t, rd_kafka_message_destroy>;
using KafkaEvent = Handle<rd_kafka_event_t, rd_kafka_event_destroy>;
using KafkaError = Handle<rd_kafka_error_t, rd_kafka_error_destroy>;
using KafkaHeaders = Handle<rd_kafka_headers_t, rd_kafka_headers_destroy>;
using KafkaMetadata = Handle<const rd_kafka_metadata_t, rd_kafka_metadata_destroy>;
using KafkaPartitions =
    Handle<rd_kafka_topic_partition_list_t, rd_kafka_topic_partition_list_destroy>;

// The name of `code`, followed by the words of the broker or the library if they add to it.
std::string kafkaReason(rd_kafka_resp_err_t code, const std::string& said);

struct KafkaRole {
    rd_kafka_type_t type = RD_KAFKA_CONSUMER;
    BrokerSettings usual = {};  // unless the user says otherwise
    BrokerSettings fixed = {};  // what exactness rests on: another value of the user's is refused
    // Without delivery reports, rd_kafka_flush() notices the last one up to 10 ms late.
    bool wakesOnDelivery = false;
};

class KafkaClient {
public:
    // Waits for nothing: the library connects by itself, again and again, and logs nowhere.
    // kInvalid: a setting. REQUIRES: `address` is from withSettingsFile().
    static Result<std::unique_ptr<KafkaClient>> open(const BrokerAddress& address,
                                                     const KafkaRole& role);
    // Joins the library's threads, one of which may be looking up a name.
    ~KafkaClient();

    rd_kafka_t* get() const { return client_; }
    // The newest thing that rd_kafka_poll() has heard of connections since the last call, escaped.
    // kInvalid: the login or the certificate was refused; else kUnavailable.
    std::optional<Error> takeTrouble();
    // A clause to append to the message of a refused login. Empty unless the loaded librdkafka is
    // too old to use the configured SASL mechanism with Kafka 4.
    std::string loginAdvice() const;
    // Counts each response before the library acts on it.
    std::uint64_t metadataResponses() const { return metadataResponses_; }

private:
    KafkaClient() = default;
    static void onError(rd_kafka_t* client, int code, const char* reason, void* self);
    static void onTokenDue(rd_kafka_t* client, const char* config, void* self);
    void countMetadataResponses(rd_kafka_conf_t* conf);

    rd_kafka_t* client_ = nullptr;
    std::string brokers_;
    std::atomic<bool> closing_ = false;
    std::atomic<bool> lacksToken_ = false;  // the token command has failed
    std::mutex mutex_;
    std::optional<Error> trouble_;
    std::atomic<std::uint64_t> metadataResponses_{0};
};

}  // namespace foreshard
