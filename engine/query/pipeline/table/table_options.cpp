#include "engine/query/pipeline/table/table_options.h"

#include "engine/common/base/letter_case.h"
#include "engine/common/model/connectors/table_option_reader.h"
#include "engine/common/model/job/job_rules.h"
#include "engine/connectors/format/database_changes.h"
#include "engine/connectors/format/nearest_name.h"
#include "engine/query/pipeline/table/sql_words.h"

namespace foreshard::sql {

Result<NamedSource> sourceOfTable(const Options& options)
{
    TableOptionReader reader(options, ConnectorRole::kSource, {}, nearestName);
    NamedSource source{{}, reader.address()};
    reader.choose("envelope", {"none", "debezium", "upsert"}, "none");
    reader.take("idle");
    reader.choose("on_error", {"fail", "skip"}, "fail");
    reader.isTrue("insert-only");
    for (const char* const name : {kCatalogColumnsOption, kDeclaredColumnsOption})
        if (options.contains(name)) reader.take(name);
    for (const char* name : {"source-table", "state", "unavailable-value", "offset-gaps"})
        reader.take(name);
    const auto add = [&source](const std::string& name, const std::string& value) {
        if (!value.empty()) source.options.push_back(name + '=' + value);
    };
    add("pattern", reader.take("pattern"));
    if (!reader.isTrue("header", "true")) add("no-header", "true");
    for (const DialectOption& one : dialectOptions()) {
        const std::string name = one.name;
        add(one.name, one.value != nullptr ? reader.take(name) : reader.isTrue(name) ? "true" : "");
    }
    FS_TRY_STATUS(reader.finish());
    FS_TRY_STATUS(idleOfTable(options));
    return source;
}

Result<Dialect> dialectOfWords(std::vector<std::string> words)
{
    StreamSchema schema;
    schema.dialect = {kCurrentRulesWord};
    schema.sources = {{{}, {}, std::move(words)}};
    return dialectOf(schema);
}

Result<std::int64_t> idleOfTable(const Options& options)
{
    if (const auto ms = parseSpanMs(options.contains("idle") ? options.at("idle") : "0"))
        return *ms;
    return Error{Errc::kInvalid,
                 "the option 'idle' is not a duration: write it like '30s' or '5m'"};
}

Result<std::string> sinkOfTable(const Options& options, const std::string& name)
{
    TableOptionReader reader(options, ConnectorRole::kSink, lowerCase(name), nearestName);
    std::string uri = reader.address();
    reader.moveTo(uri, {"mode"});
    FS_TRY_STATUS(reader.finish());
    return uri;
}

}  // namespace foreshard::sql
