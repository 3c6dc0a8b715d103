#include "engine/server/catalog/sink_destination.h"

#include "engine/connectors/sink/sink_uri.h"
#include "engine/query/pipeline/table/table_options.h"
#include "engine/server/catalog/job_definition.h"

#include <filesystem>

namespace foreshard::catalog {
namespace {

// Empty if the sink has no file or table.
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
    if (!uri.ok() || uri->kind == SinkKind::kBroker || uri->kind == SinkKind::kNull) return {};
    std::error_code ignored;
    const std::string place =
        options.contains("path") ? std::filesystem::weakly_canonical(
                                       std::filesystem::absolute(options["path"], ignored), ignored)
                                       .string()
                                 : uri->target;
    return place + '\n' + uri->parameter("table");
}

}  // namespace

Status checkOwnDestination(const JobCatalog& catalog, const CatalogObject& sink, ObjectId replaced)
{
    const std::string own = destinationOf(catalog, sink);
    for (const CatalogObject& other : catalog.objects)
        if (!own.empty() && other.id != replaced && destinationOf(catalog, other) == own)
            return Error{Errc::kInvalid, "cannot create " + catalog.titleOf(sink) + ": "
                                             + catalog.titleOf(other) + " writes there"}
                .withAdvice("choose another destination");
    return {};
}

}  // namespace foreshard::catalog
