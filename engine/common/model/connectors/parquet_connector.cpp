// Parquet files on a file system or in S3, as a source and as a sink. In SQL, they are a format of
// the connector `file`.
#include "engine/common/model/connectors/all_connectors.h"
#include "engine/common/model/connectors/table_option_reader.h"

namespace foreshard {

Connector parquetConnector()
{
    Connector connector{.name = "parquet", .location = ConnectorLocation::kPath};

    SourceDescriptor& source = connector.source.emplace();
    source.kind = SourceKind::kFile;
    source.isColumnar = true;
    source.prefixes = {"parquet:"};
    source.usage = "parquet:PATH";
    source.options = {{"copy-rows", "true"}};

    SinkDescriptor& sink = connector.sink.emplace();
    sink.kind = SinkKind::kFolder;
    sink.prefixes = source.prefixes;
    sink.usage = "parquet:FOLDER";
    sink.options = {{"partition-by", "day,shop"},
                    {"rotate", "128MB,1m"},
                    {"compress", "snappy"},
                    {"staging", "inside"}};
    return connector;
}

Connector s3ParquetConnector()
{
    Connector connector = parquetConnector();
    connector.name = "parquet+s3";
    connector.location = ConnectorLocation::kEndpoint;
    const auto moveToS3 = [](ConnectorSide& side) {
        side.prefixes = {"parquet+s3:"};
        side.usage = "parquet+s3://BUCKET/PATH";
        side.options.push_back({"endpoint", "http://127.0.0.1:9000"});
        side.options.push_back({"region", "eu-north-1"});
    };
    moveToS3(*connector.source);
    moveToS3(*connector.sink);
    return connector;
}

std::string parquetUriOfTable(TableOptionReader& table, const std::string& path, ConnectorRole role)
{
    std::string uri = (path.starts_with("s3://") ? "parquet+" : "parquet:") + path;
    std::string query;  // apart from the path, in which ? is a wildcard
    table.moveTo(query, sideOf(*connectorOf(uri), role)->optionNames(uri));
    return uri.append(query);
}

}  // namespace foreshard
