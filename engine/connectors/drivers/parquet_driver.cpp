// Parquet files, on a file system or in S3.
#include "engine/connectors/broker/broker_address.h"
#include "engine/connectors/drivers/all_drivers.h"
#include "engine/connectors/drivers/connection_tests.h"
#include "engine/connectors/drivers/parameters.h"
#include "engine/connectors/format/field_values.h"
#include "engine/connectors/parquet/parquet_dataset.h"
#include "engine/connectors/parquet/parquet_sink.h"
#include "engine/connectors/parquet/parquet_source.h"
#include "engine/connectors/sink/file_target.h"

#include <set>

namespace foreshard {
namespace {

Status checkParquetSource(const std::string& text)
{
    FS_TRY(SourceUri uri, parseSourceUri(text));
    FS_TRY_STATUS(ParquetAddress::of(*uri.connector, uri.path, uri.parameters));
    const std::string& copies = uri.parameters.emplace("copy-rows", "false").first->second;
    if (copies == "true" || copies == "false") return {};
    return Error{Errc::kInvalid, "the source's copy-rows= is invalid: use true or false"};
}

Result<SourceSample> testParquetSource(const std::string& uri)
{
    FS_TRY(ParquetDataset dataset, ParquetDataset::open(uri));
    FS_TRY(Bytes rows, dataset.sample());
    return SourceSample{{}, std::move(rows), RecordFormatKind::kJsonl};
}

std::vector<std::string> partitionColumnsOf(const SinkUri& uri)
{
    const std::string list = percentDecoded(uri.parameter("partition-by"));
    std::vector<std::string> names;
    for (const BytesView name : splitAt(list, ','))
        if (!trimmed(name).empty()) names.emplace_back(trimmed(name));
    return names;
}

// Without a layout, it has no schema.
Result<ParquetSink> parquetSinkOf(const SinkUri& uri, const OutputLayout* layout = nullptr)
{
    ParquetSink sink;
    FS_TRY(sink.address, ParquetAddress::of(uri.connector(), uri.target, uri.parameters));
    FS_TRY(const Rotation rotation, rotationOf(uri));
    if (rotation.bytes > 1U << 30U)
        return invalidSinkOption("rotate=", "at most 1GiB, because the rows are held in memory");
    if (rotation.bytes > 0) sink.rollBytes = rotation.bytes;
    if (rotation.ageMs > 0) sink.rollAgeMs = rotation.ageMs;
    sink.codec = uri.parameter("compress", sink.codec.c_str());
    if (!std::set<BytesView>{"zstd", "snappy", "gzip", "none"}.contains(sink.codec))
        return invalidSinkOption("compress=", "zstd, snappy, gzip or none");
    const std::string staging = uri.parameter("staging", "beside");
    if (staging != "beside" && staging != "inside")
        return invalidSinkOption("staging=", "beside or inside");
    sink.movesLogs = staging == "beside";
    if (layout == nullptr) return sink;
    FS_TRY(sink.schema, OutputSchema::of(*layout, partitionColumnsOf(uri)));
    return sink;
}

// The name has the options that decide where the files are.
Result<std::string> resolveParquetSink(const SinkUri& uri)
{
    FS_TRY_STATUS(parquetSinkOf(uri));
    std::string name = uri.uri.substr(0, uri.uri.find_last_not_of('/') + 1);
    for (const char* option : {"endpoint", "region", "partition-by"})
        if (uri.parameters.contains(option))
            appendParameter(name, option, percentDecoded(uri.parameter(option)));
    return name;
}

Result<std::unique_ptr<Store>> parquetStoreOf(const SinkUri& uri, const OutputLayout& layout,
                                              const std::string& writer)
{
    FS_TRY(ParquetSink sink, parquetSinkOf(uri, &layout));
    return makeParquetStore(std::move(sink), writer.empty() ? 0 : uri.partition);
}

Status publishParquet(const SinkUri& uri, const OutputLayout& layout)
{
    FS_TRY(const ParquetSink sink, parquetSinkOf(uri, &layout));
    return sink.publishPartition(uri.partition);
}

bool feedsParquetSource(const SinkUri& uri, const SourceUri& source)
{
    if (!source.isColumnar()) return false;
    const auto from = ParquetAddress::of(*source.connector, source.path, source.parameters);
    const Result<ParquetSink> sink = parquetSinkOf(uri);
    if (!from.ok() || !sink.ok() || !from->sharesStorageWith(sink->address)) return false;
    std::string path = sink->address.folder();
    for (const std::string& column : partitionColumnsOf(uri))
        path.append(column).append("=0/");
    return from->matches(path + "part-0.parquet", false);
}

}  // namespace

ConnectorDriver parquetDriver()
{
    ConnectorDriver driver;
    driver.source.test = testParquetSource;
    driver.source.check = checkParquetSource;
    driver.source.previewUri = [](const std::string& uri) { return Result<std::string>(uri); };
    driver.source.open = openParquetSource;
    driver.sink.test = testStore;
    driver.sink.resolve = resolveParquetSink;
    driver.sink.makeStore = parquetStoreOf;
    driver.sink.publish = publishParquet;
    driver.sink.feeds = feedsParquetSource;
    return driver;
}

}  // namespace foreshard
