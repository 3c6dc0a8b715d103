#include "engine/server/catalog/sink_destination.h"

#include "engine/common/base/letter_case.h"
#include "engine/query/pipeline/table/table_options.h"
#include "engine/server/catalog/job_definition.h"

#include <filesystem>

namespace foreshard::catalog {
namespace {

// Empty if the sink has no file or table.
std::string destinationOf(const SinkUri& uri)
{
    if (uri.kind == SinkKind::kBroker || uri.kind == SinkKind::kNull) return {};
    const std::string table = uri.parameter("table");
    if (uri.connector().location != ConnectorLocation::kPath) return uri.target + '\n' + table;
    std::error_code ignored;
    const std::filesystem::path file =
        std::filesystem::weakly_canonical(std::filesystem::absolute(uri.target, ignored), ignored);
    return file.string() + '\n' + lowerCase(table);  // SQLite ignores the case of names
}

std::string destinationOf(const JobCatalog& catalog, const CatalogObject& sink)
{
    if (sink.kind != ObjectKind::kSink) return {};
    std::string text = sink.options;
    for (const ObjectId id : sink.reads)
        if (const CatalogObject* const table = catalog.find(id);
            table != nullptr && sink.target.starts_with(inQuotes(referenceTo(id), '"')))
            text = table->options;
    const Result<WrittenOptions> written = readOptions(tokensOf(text));
    if (!written.ok()) return {};
    sql::Options options;
    for (const auto& [name, value] : *written)
        if (!isJobOption(name)) options[name] = value[0].text;
    const Result<std::string> address = sql::sinkOfTable(options);
    const Result<SinkUri> uri = address.ok() ? parseSinkUri(*address) : address.error();
    return uri.ok() ? destinationOf(*uri) : std::string();
}

Status checkNoSinkAt(const JobCatalog& catalog, const std::string& destination, ObjectId replaced)
{
    if (destination.empty()) return {};
    for (const CatalogObject& other : catalog.objects)
        if (other.id != replaced && destinationOf(catalog, other) == destination)
            return Error{Errc::kInvalid, catalog.titleOf(other) + " writes there"}.withAdvice(
                "choose another destination");
    return {};
}

}  // namespace

Status checkOwnDestination(const JobCatalog& catalog, const CatalogObject& sink, ObjectId replaced)
{
    return checkNoSinkAt(catalog, destinationOf(catalog, sink), replaced)
        .during("cannot create " + catalog.titleOf(sink));
}

Status checkOwnDestination(const JobCatalog& catalog, const SinkUri& sink)
{
    return checkNoSinkAt(catalog, destinationOf(sink), 0).during("cannot write to " + sink.uri);
}

}  // namespace foreshard::catalog
