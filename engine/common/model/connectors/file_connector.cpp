// Text files as a source and as a sink.
#include "engine/common/base/letter_case.h"
#include "engine/common/model/connectors/all_connectors.h"
#include "engine/common/model/connectors/shared_options.h"

namespace foreshard {
namespace {

std::string extensionOf(const std::string& path)
{
    std::string extension = lowerCase(path.substr(path.rfind('.') + 1));
    const bool compressed =
        extension == "gz" || extension == "zst" || extension == "bz2" || extension == "xz";
    return compressed && extension.size() < path.size()
               ? extensionOf(path.substr(0, path.rfind('.')))
               : extension;
}

std::string formatOfPath(const std::string& path)
{
    const std::string extension = extensionOf(path);
    if (path.empty() || extension == "csv" || extension == "tsv") return "csv";
    if (extension == "parquet") return "parquet";
    return extension == "json" || extension == "jsonl" || extension == "ndjson" ? "json" : "";
}

std::string chooseFileFormat(TableOptionReader& table, const std::string& path,
                             const TableOptionReader::Names& formats)
{
    if (path.starts_with("s3://")) return table.choose("format", {"parquet"}, "parquet");
    return table.choose("format", formats, formatOfPath(path));
}

std::string fileSourceOfTable(TableOptionReader& table)
{
    const std::string path = table.need("path");
    const std::string format = chooseFileFormat(
        table, path, {"csv", "json", "jsonl", "lines", "debezium-json", "parquet"});
    if (format == "parquet") return parquetUriOfTable(table, path, ConnectorRole::kSource);
    return textFormatOfTable(table, format, extensionOf(path) == "json") + ':' + path;
}

std::string fileSinkOfTable(TableOptionReader& table)
{
    const std::string path = table.need("path");
    const std::string format = chooseFileFormat(table, path, {"csv", "json", "jsonl", "parquet"});
    if (format == "parquet") return parquetUriOfTable(table, path, ConnectorRole::kSink);
    return (format == "csv" ? "csv:" : "jsonl:") + path;
}

}  // namespace

Connector fileConnector()
{
    Connector connector{.name = "file",
                        .flinkName = "filesystem",
                        .sqlOrder = 1,
                        .location = ConnectorLocation::kPath};

    SourceDescriptor& source = connector.source.emplace();
    source.kind = SourceKind::kFile;
    source.prefixes = {"csv:", "jsonl:", "json:", "lines:"};
    source.usage = "csv:FILE, jsonl:FILE, lines:FILE";
    source.uriOfTable = fileSourceOfTable;
    source.forms = {{translatable("File or folder"), "file",
                     translatable("a CSV, JSON or log file, a folder, or a pattern with *")}};

    SinkDescriptor& sink = connector.sink.emplace();
    sink.kind = SinkKind::kFile;
    sink.prefixes = {"csv:", "jsonl:"};
    sink.usage = "jsonl:FILE, csv:FILE";
    sink.options = {{"rotate", "100MB,1h"},
                    {"compress", "zstd&rotate=1h"},
                    {"plain", "true"},
                    {"escape-formulas", "false", "csv:"}};
    sink.uriOfTable = fileSinkOfTable;
    const char* path = translatable("path of the file to write");
    sink.forms = {{translatable("CSV file"), "csv", path, "", "rotate=100MB"},
                  {translatable("JSON Lines file"), "jsonl", path, "", "rotate=100MB"}};
    return connector;
}

}  // namespace foreshard
