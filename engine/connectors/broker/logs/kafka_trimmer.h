#pragma once
// Trims the Kafka logs of a process in the background. A broker answers DeleteRecords only after
// all live replicas have trimmed, and serves nothing else on that connection meanwhile. So the
// trimmer has its own thread, and its own client while trims keep coming. Any thread.
#include "engine/common/env/real/strand_thread.h"
#include "engine/connectors/broker/logs/kafka_producers.h"

namespace foreshard {

class KafkaTrimmer {
public:
    explicit KafkaTrimmer(BrokerAddress address) : address_(std::move(address)) {}

    // Waits for nothing, and makes one attempt. Returns the outcome of the topic's last attempt.
    rd_kafka_resp_err_t trim(const std::string& topic, std::uint64_t before);

private:
    void trimWanted(Strand& thread);
    bool openClient();

    const BrokerAddress address_;
    std::unique_ptr<LogProducer> client_;  // only for thread_, like rounds_
    std::uint64_t rounds_ = 0;
    std::mutex mutex_;  // guards the members below
    std::map<std::string, std::uint64_t> wanted_;
    std::map<std::string, rd_kafka_resp_err_t> outcomes_;
    std::optional<StrandThread> thread_;
};

}  // namespace foreshard
