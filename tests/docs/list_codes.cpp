// Prints the engine's tables of codes and connector options as JSON, for write_lists.py.
#include "engine/common/base/error_catalog.h"
#include "engine/common/model/connectors/registry.h"
#include "engine/common/model/status/code_meanings.h"
#include "engine/common/model/status/event.h"

#include <cstdio>
#include <nlohmann/json.hpp>

namespace foreshard {
namespace {

nlohmann::json connectorRows()
{
    nlohmann::json rows;
    for (const Connector& connector : allConnectors()) {
        for (const ConnectorRole role : {ConnectorRole::kSource, ConnectorRole::kSink}) {
            const ConnectorSide* const side = sideOf(connector, role);
            if (side == nullptr) continue;
            std::vector<std::string> options;
            options.reserve(side->options.size());
            for (const ConnectorOption& option : side->options)
                options.emplace_back(option.name);
            rows.push_back({connector.name, role == ConnectorRole::kSource ? "source" : "sink",
                            side->uriOfTable != nullptr, side->usage, options});
        }
    }
    return rows;
}

nlohmann::json codeTables()
{
    nlohmann::json tables{{"connectors", connectorRows()}};
    for (const ErrorDefinition& one : errorDefinitions())
        tables["errors"].push_back(nlohmann::json::array(
            {one.name, one.kind ? errcName(*one.kind) : "", one.text, one.advice}));
    for (const CodeMeaning& one : eventMeanings()) {
        const EventKind kind = kindOf(named<EventCode>(one.code).value_or(EventCode::kUnknown));
        tables["events"].push_back(nlohmann::json::array({one.code, nameOf(kind), one.meaning}));
    }
    for (const CodeMeaning& one : findingMeanings())
        tables["findings"].push_back(nlohmann::json::array({one.code, one.meaning}));
    return tables;
}

}  // namespace
}  // namespace foreshard

int main()  // NOLINT(bugprone-exception-escape)
{
    return std::puts(foreshard::codeTables().dump().c_str()) < 0 ? 1 : 0;
}
