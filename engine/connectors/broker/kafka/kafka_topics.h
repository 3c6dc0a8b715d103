#pragma once
// Creation, trimming and deletion of Kafka topics. Any thread.
#include "engine/connectors/broker/kafka/kafka_client.h"

namespace foreshard {

// Blocks for socket.timeout.ms at most. An existing topic is no error. -1 stands for the brokers'
// default number of partitions or replicas. `explanation` gets the broker's own words, escaped.
rd_kafka_resp_err_t createKafkaTopic(rd_kafka_t* client, const std::string& name, int partitions,
                                     int replicas, const BrokerSettings& settings,
                                     std::string* explanation = nullptr);
// Blocks as long. A missing topic is no error.
rd_kafka_resp_err_t deleteKafkaTopic(rd_kafka_t* client, const std::string& name);
// Blocks as long. Deletes the records before `offsets`, and stores each partition's outcome there.
void deleteKafkaRecords(rd_kafka_t* client, rd_kafka_topic_partition_list_t& offsets);

}  // namespace foreshard
