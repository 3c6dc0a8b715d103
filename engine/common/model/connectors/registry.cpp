#include "engine/common/model/connectors/registry.h"

#include "engine/common/model/connectors/all_connectors.h"

#include <algorithm>

namespace foreshard {

const std::vector<Connector>& allConnectors()
{
    // In the order in which messages and the console list them.
    static const std::vector<Connector> kAll = {
        blackholeConnector(), fileConnector(),  stdinConnector(), sqliteConnector(),
        postgresConnector(),  kafkaConnector(), natsConnector(),  parquetConnector(),
        s3ParquetConnector(), zmqConnector(),   synthConnector(), postgresCdcConnector(),
    };
    return kAll;
}

const ConnectorSide* sideOf(const Connector& connector, ConnectorRole role)
{
    if (role == ConnectorRole::kSource) return connector.source ? &*connector.source : nullptr;
    return connector.sink ? &*connector.sink : nullptr;
}

const Connector* connectorOf(std::string_view uri, ConnectorRole role)
{
    for (const Connector& connector : allConnectors()) {
        const ConnectorSide* side = sideOf(connector, role);
        if (side != nullptr && !side->prefixOf(uri).empty()) return &connector;
    }
    return nullptr;
}

const Connector* connectorOf(std::string_view uri)
{
    const Connector* source = connectorOf(uri, ConnectorRole::kSource);
    return source != nullptr ? source : connectorOf(uri, ConnectorRole::kSink);
}

const BrokerTraits* brokerTraitsOf(std::string_view uri)
{
    const Connector* connector = connectorOf(uri);
    return connector != nullptr && connector->broker ? &*connector->broker : nullptr;
}

ConnectorLocation locationOfUri(std::string_view uri)
{
    const Connector* connector = connectorOf(uri);
    return connector != nullptr ? connector->location : ConnectorLocation::kNone;
}

const Connector* connectorNamed(std::string_view name)
{
    if (name.empty()) return nullptr;
    for (const Connector& connector : allConnectors())
        if (name == connector.name || name == connector.flinkName) return &connector;
    return nullptr;
}

std::vector<std::string> sqlConnectorNames(ConnectorRole role)
{
    std::vector<const Connector*> usable;
    for (const Connector& connector : allConnectors()) {
        const ConnectorSide* side = sideOf(connector, role);
        if (side == nullptr || side->uriOfTable == nullptr) continue;
        usable.insert(
            std::ranges::upper_bound(usable, connector.sqlOrder, {}, &Connector::sqlOrder),
            &connector);
    }
    std::vector<std::string> names;
    for (const auto name : {&Connector::name, &Connector::flinkName})
        for (const Connector* connector : usable)
            if (!(connector->*name).empty()) names.emplace_back(connector->*name);
    return names;
}

std::string connectorUsage(ConnectorRole role)
{
    std::vector<const char*> forms;
    for (const Connector& connector : allConnectors())
        if (const ConnectorSide* side = sideOf(connector, role)) forms.push_back(side->usage);
    std::string text;
    for (std::size_t i = 0; i < forms.size(); ++i)
        text.append(i == 0 ? "use " : i + 1 < forms.size() ? ", " : " or ").append(forms[i]);
    return text;
}

}  // namespace foreshard
