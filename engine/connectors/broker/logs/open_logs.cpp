#include "engine/connectors/broker/logs/open_logs.h"

#include "engine/connectors/broker/jetstream_trial.h"
#include "engine/connectors/broker/logs/jetstream_log.h"
#include "engine/connectors/broker/logs/kafka_log.h"
#include "engine/connectors/broker/logs/kafka_trial.h"
#include "engine/connectors/broker/logs/log_creation.h"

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

}  // namespace foreshard
