#pragma once
// KafkaRetention finds out whether topics keep their messages, so that a successor can read them
// again. On the feed's thread.
#include "engine/connectors/broker/feed.h"
#include "engine/connectors/broker/kafka/kafka_client.h"

#include <set>

namespace foreshard {

class KafkaRetention {
public:
    static constexpr std::chrono::milliseconds kNotCompacted = std::chrono::milliseconds::max();

    // `client` outlives this object.
    explicit KafkaRetention(rd_kafka_t* client)
        : client_(client), answers_(rd_kafka_queue_new(client))
    {
    }

    // The least of the topics; none until the brokers have described every topic. Waits briefly for
    // new topics.
    MessageRetention of(const std::set<PartitionId>& partitions);
    // The topic's delete.retention.ms as of the last call of of(), or kNotCompacted, also if the
    // user may not see the configuration. Nothing until the brokers have answered.
    std::optional<std::chrono::milliseconds> ofTombstones(const std::string& topic) const;

private:
    void ask();
    void hear(rd_kafka_event_t* answer);

    rd_kafka_t* client_;
    KafkaQueue answers_;
    std::map<std::string, MessageRetention> keeps_;
    std::map<std::string, std::chrono::milliseconds> tombstones_;
    FeedClock::time_point nextQuestion_;
};

}  // namespace foreshard
