#pragma once
// BrokerLogs on a real broker.
#include "engine/common/env/broker_log.h"

namespace foreshard {

// `uri` is jetstream:SERVERS or kafka:SERVERS, each with the settings of a source. Waits for
// nothing. kInvalid: the URI or a setting.
Result<std::shared_ptr<BrokerLogs>> openBrokerLogs(const std::string& uri, std::uint64_t cluster);
// For a new cluster that will create so many streams. As tryJetStream(), for either broker.
Result<std::uint32_t> tryBrokerLogs(const std::string& uri, std::uint64_t cluster,
                                    std::uint64_t streams);
// Blocks. A missing log is no error.
Status deleteBrokerLogs(const std::string& uri, std::uint64_t cluster,
                        const std::vector<std::string>& names);

}  // namespace foreshard
