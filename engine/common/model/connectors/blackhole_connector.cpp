// The sink that discards all outputs.
#include "engine/common/model/connectors/all_connectors.h"

namespace foreshard {

Connector blackholeConnector()
{
    Connector connector{.name = "blackhole", .sqlOrder = 8};

    SinkDescriptor& sink = connector.sink.emplace();
    sink.kind = SinkKind::kNull;
    sink.prefixes = {"null:"};
    sink.usage = "null:";
    sink.uriOfTable = [](TableOptionReader&) { return std::string("null:"); };
    sink.forms = {
        {.title = translatable("None"),
         .placeHint = translatable("The results stay in the data directory, and can be exported."),
         .listedFirst = true}};
    return connector;
}

}  // namespace foreshard
