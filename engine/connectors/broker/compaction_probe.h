#pragma once
// CompactionProbe finds out whether Kafka has removed records from a range of one partition. A gap
// between offsets does not tell, because transaction markers and aborted messages leave gaps too.
// The probe therefore reads the range uncommitted and counts records of every kind.
#include "engine/connectors/broker/cursor_core.h"
#include "engine/connectors/broker/kafka/kafka_client.h"

namespace foreshard {

class CompactionProbe {
public:
    enum class Verdict : std::uint8_t {
        kPending,
        kComplete,
        kCompacted,
        kFailed  // a new probe may succeed
    };

    static Result<std::unique_ptr<CompactionProbe>> start(BrokerAddress address, PartitionId id,
                                                          LogBounds range);
    ~CompactionProbe();

    // Reads for at most a second.
    Verdict advance();

private:
    CompactionProbe(std::unique_ptr<KafkaClient> client, PartitionId id, LogBounds range);
    Verdict judge(const char* statistics);

    std::unique_ptr<KafkaClient> client_;
    PartitionId id_;
    LogBounds range_;
    KafkaTopic topic_;
    KafkaQueue events_;
    bool isFetching_ = false;
    bool hasReachedEnd_ = false;
};

}  // namespace foreshard
