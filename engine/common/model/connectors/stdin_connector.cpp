// Standard input as a source.
#include "engine/common/model/connectors/all_connectors.h"
#include "engine/common/model/connectors/shared_options.h"

namespace foreshard {

Connector stdinConnector()
{
    Connector connector{.name = "stdin", .sqlOrder = 5};

    SourceDescriptor& source = connector.source.emplace();
    source.kind = SourceKind::kStandardInput;
    source.prefixes = {"-?"};
    source.usage = "- (standard input, -?format=csv|jsonl|lines)";
    source.options = {{"format", "csv"}};
    source.uriOfTable = [](TableOptionReader& table) {
        return "-?format=" + textFormatOfTable(table, "");
    };
    return connector;
}

}  // namespace foreshard
