#include "engine/connectors/drivers/databases.h"

#include "engine/common/model/connectors/table_option_reader.h"
#include "engine/common/model/plain_text.h"
#include "engine/connectors/drivers/parameters.h"
#include "engine/connectors/format/source_uri.h"

#include <algorithm>
#include <cctype>

namespace foreshard {
namespace {

// Empty: `part` is neither a plain nor a quoted name.
std::string unquotedNamePart(const std::string& part)
{
    if (part.starts_with('"') && part.find('"', 1) == part.size() - 1)
        return part.substr(1, part.size() - 2);
    const auto isPlain = [](unsigned char c) {
        return std::isalnum(c) != 0 || c >= 0x80U || c == '_' || c == '$' || c == '-' || c == ' ';
    };
    return std::ranges::all_of(part, isPlain) ? part : "";
}

Result<SqlTableName> sinkTableName(const SinkUri& uri, const std::string& encoded)
{
    const std::string text = percentDecoded(encoded);
    const bool hasSchemas = uri.connector().sink->hasOption("progress-schema");
    const std::size_t dot = text.find('.', text.starts_with('"') ? text.find('"', 1) : 0);
    const bool qualified = hasSchemas && dot != std::string::npos;
    const std::string table = qualified ? text.substr(dot + 1) : text;
    SqlTableName name{qualified ? unquotedNamePart(text.substr(0, dot)) : "",
                      unquotedNamePart(table), table.starts_with('"')};
    if (!name.table.empty() && name.schema.empty() != qualified && printable(text) == text)
        return name;
    return invalidSinkOption("table=", std::string(hasSchemas ? "NAME or SCHEMA.NAME" : "a name")
                                           + " of letters, digits and _, or in double quotes");
}

}  // namespace

Result<std::string> resolveTable(const SinkUri& uri, const std::string& table)
{
    FS_TRY_STATUS(sinkTableName(uri, table));
    const std::string existing = uri.parameter("existing-rows", "refuse");
    if (existing != "refuse" && existing != "keep")
        return invalidSinkOption("existing-rows=", "refuse or keep");
    const std::string refused = uri.parameter("on-refused", "stop");
    if (refused != "stop" && refused != "skip")
        return invalidSinkOption("on-refused=", "stop or skip");
    const std::string form = uri.parameter("form", "results");
    if (form != "results" && form != "log") return invalidSinkOption("form=", "results or log");
    return "?table=" + encodedOption(percentDecoded(table)) + (form == "log" ? "&form=log" : "");
}

Result<std::unique_ptr<Store>> databaseStore(std::unique_ptr<SqlConnection> connection,
                                             const SinkUri& uri, const std::string& table,
                                             const OutputLayout& layout, const std::string& writer)
{
    FS_TRY(const SqlTableName name, sinkTableName(uri, table));
    FS_TRY(SqlTables tables,
           SqlTables::of(layout, name.table, !holdsResults(uri), connection->dialect()));
    SqlStoreOptions options{.schema = name.schema,
                            .quoted = name.quoted,
                            .partitioned = uri.firstStream != 0,
                            .writer = writer,
                            .progressSchema = percentDecoded(uri.parameter("progress-schema")),
                            .keepsExistingRows = uri.parameter("existing-rows") == "keep"};
    if (uri.parameters.contains("on-refused"))
        options.setsRowsAside = uri.parameter("on-refused") == "skip";
    return {std::make_unique<SqlStore>(std::move(connection), name.table, std::move(tables),
                                       std::move(options))};
}

}  // namespace foreshard
