// Tables in a SQLite file as a sink.
#include "engine/common/model/connectors/all_connectors.h"
#include "engine/common/model/connectors/shared_options.h"

namespace foreshard {

Connector sqliteConnector()
{
    Connector connector{.name = "sqlite", .sqlOrder = 6, .location = ConnectorLocation::kPath};

    SinkDescriptor& sink = connector.sink.emplace(databaseSinkDescriptor());
    sink.prefixes = {"sqlite:"};
    sink.usage = "sqlite:FILE?table=T";
    sink.uriOfTable = [](TableOptionReader& table) {
        return "sqlite:" + databaseOfTable(table, "path");
    };
    sink.forms = {{.title = "SQLite",
                   .scheme = "sqlite",
                   .placeHint = translatable("path of the file to write"),
                   .targetTitle = translatable("Table"),
                   .optionsHint = "form=log",
                   .listedFirst = true}};
    return connector;
}

}  // namespace foreshard
