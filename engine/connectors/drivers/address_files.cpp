#include "engine/connectors/drivers/address_files.h"

#include "engine/common/env/real/files/cluster_folders.h"
#include "engine/connectors/broker/broker_address.h"

namespace foreshard {
namespace {

bool settingNamesFile(std::string_view name)
{
    return name.ends_with(".location") || name.ends_with(".keytab") || name == "auth.creds"
           || name == "auth.seed" || name == "tls.ca" || name == "tls.cert" || name == "tls.key";
}

Status checkBrokerFiles(const std::string& uri)
{
    const Result<BrokerAddress> given = parseBrokerAddress(uri);
    if (!given.ok()) return {};
    FS_TRY_STATUS(refuseClusterFolder(given->settingsFile));
    // The file may exist only on the machines that run the job, which repeat this check.
    const Result<BrokerAddress> all = withSettingsFile(*given);
    for (const auto& [name, value] : all.ok() ? all->settings : given->settings)
        if (settingNamesFile(name)) FS_TRY_STATUS(refuseClusterFolder(value));
    return {};
}

}  // namespace

Status checkAddressFiles(const Connector& connector, const std::string& place,
                         const std::string& uri)
{
    constexpr std::string_view kLocalSocket = "ipc://";
    switch (connector.location) {
        case ConnectorLocation::kPath:
            return place == "-" || place.starts_with("s3://") ? Status{}
                                                              : refuseClusterFiles(place);
        case ConnectorLocation::kEndpoint:
            return place.starts_with(kLocalSocket)
                       ? refuseClusterFolder(place.substr(kLocalSocket.size()))
                       : Status{};
        case ConnectorLocation::kServer:
            return connector.broker ? checkBrokerFiles(uri) : Status{};
        case ConnectorLocation::kNone:
            break;
    }
    return {};
}

}  // namespace foreshard
