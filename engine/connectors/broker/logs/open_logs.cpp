#include "engine/connectors/broker/logs/open_logs.h"

#include "engine/connectors/broker/kafka/kafka_topics.h"
#include "engine/connectors/broker/logs/jetstream_log.h"
#include "engine/connectors/broker/logs/kafka_log.h"
#include "engine/connectors/broker/logs/kafka_trial.h"
#include "engine/connectors/broker/logs/log_creation.h"
#include "engine/connectors/broker/nats/jetstream_trial.h"

#include <array>
#include <cinttypes>
#include <cstdio>

namespace foreshard {
namespace {

Result<BrokerAddress> logAddressOf(const std::string& uri)
{
    const Error invalid{Errc::kInvalid,
                        "the replica address is invalid: write jetstream:HOST:PORT[,HOST:PORT] or "
                        "kafka:HOST:PORT[,HOST:PORT], optionally with ?settings=FILE"};
    FS_TRY(BrokerAddress address, parseInternalAddress(uri, invalid));
    return withSettingsFile(std::move(address));
}

std::string clusterInHex(std::uint64_t cluster)
{
    std::array<char, 17> hex{};
    std::snprintf(hex.data(), hex.size(), "%016" PRIx64, cluster);
    return hex.data();
}

Status deleteLogTopics(const BrokerAddress& address, const std::string& cluster,
                       const std::vector<std::string>& names)
{
    FS_TRY(const auto admin,
           KafkaClient::open(address, {RD_KAFKA_PRODUCER, {{"socket.timeout.ms", "10000"}}}));
    for (const std::string& name : names) {
        const std::string topic = logTopicOf(address, cluster, name);
        if (const auto code = deleteKafkaTopic(admin->get(), topic))
            return Error{Errc::kUnavailable, rd_kafka_err2str(code)}.during("delete the topic "
                                                                            + topic);
    }
    return {};
}

}  // namespace

Result<std::shared_ptr<BrokerLogs>> openBrokerLogs(const std::string& uri, std::uint64_t cluster)
{
    FS_TRY(BrokerAddress address, logAddressOf(uri));
    if (uri.starts_with("kafka:")) return kafkaLogs(std::move(address), clusterInHex(cluster));
    FS_TRY_STATUS(natsOptionsFor(address));
    return jetStreamLogs(std::move(address), clusterInHex(cluster));
}

Result<std::uint32_t> tryBrokerLogs(const std::string& uri, std::uint64_t cluster,
                                    std::uint64_t streams)
{
    FS_TRY(const BrokerAddress address, logAddressOf(uri));
    if (uri.starts_with("kafka:")) return tryKafkaLog(address, clusterInHex(cluster));
    const jetstream::StreamSpec spec = logStreamOf(address, clusterInHex(cluster), "trial");
    return tryJetStream(address, {spec.name, spec.subjects, streams});
}

Status deleteBrokerLogs(const std::string& uri, std::uint64_t cluster,
                        const std::vector<std::string>& names)
{
    FS_TRY(const BrokerAddress address, logAddressOf(uri));
    const std::string hex = clusterInHex(cluster);
    if (uri.starts_with("kafka:")) return deleteLogTopics(address, hex, names);
    FS_TRY(const NatsClient client, connectNats(address));
    for (const std::string& name : names)
        FS_TRY_STATUS(jetstream::deleteStream(client, logStreamOf(address, hex, name).name));
    return {};
}

}  // namespace foreshard
