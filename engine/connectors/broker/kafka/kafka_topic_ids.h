#pragma once
// KafkaTopicIds notices that a topic was recreated, in which librdkafka would continue at the same
// offset. The library fetches by topic id, so it reaches a new topic only after a metadata
// response. The ids are therefore compared once after each such response, before a message is
// used. With a librdkafka before 2.3, or brokers without topic ids, no topic is ever in doubt.
// Knows nothing of offsets. On the feed's thread.
#include "engine/connectors/broker/kafka/kafka_client.h"

#include <map>
#include <set>
#include <string>
#include <vector>

namespace foreshard {

class KafkaTopicIds {
public:
    enum class Doubt : std::uint8_t {
        kChanged,
        kUnknown  // the broker does not report the id
    };
    using Doubts = std::map<std::string, Doubt>;  // by topic

    // Requests use `admin`, so that they do not wait behind a fetch. Both clients outlive this.
    KafkaTopicIds(rd_kafka_t* admin, const KafkaClient& fetcher);

    // Call before the first fetch of a topic. Waits for the broker; a negative one is not asked.
    void add(const std::string& topic, std::int32_t leader);
    // Whether check() must precede the use of a message that `broker` has sent.
    bool isCheckDue(std::int32_t broker) const;
    // Waits for the broker. Each change is reported once.
    Doubts check(std::int32_t broker);

private:
    using Id = std::pair<std::int64_t, std::int64_t>;

    std::map<std::string, Id> ask(std::vector<const char*> topics, std::int32_t broker) const;

    rd_kafka_t* admin_;
    const KafkaClient& fetcher_;
    bool isSupported_;
    std::map<std::string, std::optional<Id>> ids_;
    std::uint64_t checkedAfter_ = 0;  // metadata responses
    std::set<std::int32_t> checked_;  // the brokers that were asked after those
};

}  // namespace foreshard
