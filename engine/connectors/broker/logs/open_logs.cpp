#include "engine/connectors/broker/logs/open_logs.h"

#include "engine/connectors/broker/logs/jetstream_log.h"
#include "engine/connectors/broker/logs/kafka_log.h"
#include "engine/connectors/broker/nats_client.h"

#include <algorithm>
#include <array>
#include <cinttypes>
#include <cstdio>

namespace foreshard {

Result<std::shared_ptr<BrokerLogs>> openBrokerLogs(const std::string& uri, std::uint64_t cluster)
{
    const Error invalid{Errc::kInvalid,
                        "the replica address is invalid: write jetstream:HOST:PORT[,HOST:PORT] or "
                        "kafka:HOST:PORT[,HOST:PORT], optionally with ?settings=FILE"};
    const bool kafka = uri.starts_with("kafka:");
    if (!kafka && !uri.starts_with("jetstream:")) return invalid;
    std::string rest = uri.substr(uri.find(':'));
    rest.insert(std::min(rest.find('?'), rest.size()), "/-");
    const Result<BrokerAddress> parsed = parseBrokerAddress((kafka ? "kafka" : "nats") + rest);
    if (!parsed.ok() || parsed->target != "-" || !parsed->options.empty()) return invalid;
    FS_TRY(BrokerAddress address, withSettingsFile(*parsed));
    std::array<char, 17> hex{};
    std::snprintf(hex.data(), hex.size(), "%016" PRIx64, cluster);
    if (kafka) return kafkaLogs(std::move(address), hex.data());
    FS_TRY_STATUS(natsOptionsFor(address));
    return jetStreamLogs(std::move(address), hex.data());
}

}  // namespace foreshard
