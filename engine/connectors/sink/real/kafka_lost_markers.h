#pragma once
// Kafka 4.3 and 4.4 end a transaction without writing its markers to partitions that have no leader
// (KAFKA-20734). The producer's next marker then decides the messages of each such partition
// separately, so rows could be committed while their progress is aborted, or the reverse.
#include "engine/connectors/broker/kafka/kafka_client.h"

#include <cstdint>
#include <span>
#include <string>

namespace foreshard {

inline constexpr const char* kTransactionHeader = "foreshard-transaction";
// On a progress message: the number of rows in its transaction.
inline constexpr const char* kRowsHeader = "foreshard-rows";

// From a partition's last stable offset to its high watermark.
struct UnstableRange {
    std::string topic;
    int partition = 0;
    std::int64_t begin = 0;
    std::int64_t end = 0;
};

// Aborts the transactions whose progress messages are in `progress`, and commits copies of all
// their messages. Changes nothing that is committed if it fails. The producer is unusable after a
// failure, and the new markers may be written after a success.
// REQUIRES: `producer` has just initialised its transactions, and sees uncommitted offsets.
Status repeatUnmarkedTransactions(const BrokerAddress& address, rd_kafka_t* producer,
                                  const UnstableRange& progress,
                                  std::span<const UnstableRange> rows);

}  // namespace foreshard
