#include "engine/query/lookup/lookup_address.h"

#include "engine/common/env/real/files/cluster_folders.h"
#include "engine/common/model/job/event_time.h"
#include "engine/connectors/format/csv/csv_header.h"
#include "engine/connectors/format/field_forms.h"
#include "engine/connectors/format/nearest_name.h"
#include "engine/connectors/sink/real/postgres_connection.h"
#include "engine/query/pipeline/scalar/value_text.h"
#include "engine/query/pipeline/table/table_options.h"

#include <algorithm>

namespace foreshard::sql {
namespace {

// Hands out options, and knows at the end which ones nobody asked for.
class LookupOptionReader {
public:
    explicit LookupOptionReader(Options options) : options_(std::move(options)) {}

    std::string take(const std::string& name, const std::string& otherwise = {})
    {
        known_.push_back(name);
        std::string dashed = name;
        std::ranges::replace(dashed, '_', '-');
        const auto option = options_.extract(options_.contains(name) ? name : dashed);
        return option ? option.mapped() : otherwise;
    }

    Status finish() const
    {
        if (options_.empty()) return {};
        const std::string& name = options_.begin()->first;
        return Error{Errc::kInvalid, "unknown option '" + name + "': this lookup table "
                                         + nameAdvice(name, known_)};
    }

private:
    Options options_;
    std::vector<std::string> known_;
};

Error wrongLookupOption(const std::string& name, const std::string& example)
{
    return {Errc::kInvalid,
            "the lookup table has no usable '" + name + "': write " + name + " = " + example};
}

// Replaces `uri` with the options that it stands for.
Status expandLookupUri(Options& options)
{
    const auto option = options.extract("uri");
    if (!option) return {};
    const std::string& uri = option.mapped();
    const std::size_t colon = uri.find(':');
    const std::size_t query = uri.find('?');
    if (colon >= query || options.contains("connector") || options.contains("path"))
        return wrongLookupOption(
            "uri", "'csv:FILE' or 'sqlite:FILE?table=T', without a connector or path");
    const bool isServer = uri.starts_with("postgres");
    options["connector"] = uri.starts_with("csv:") ? "file" : uri.substr(0, colon);
    std::string& target = options[isServer ? "url" : "path"];
    target = uri.substr(colon + 1, query - colon - 1);
    for (std::size_t at = query; at != std::string::npos; at = uri.find('&', at + 1)) {
        const std::string pair = uri.substr(at + 1, uri.find('&', at + 1) - at - 1);
        const std::size_t equals = pair.find('=');
        if (isServer && !pair.starts_with("table=") && !pair.starts_with("cache_"))
            target.append(target.find('?') == std::string::npos ? "?" : "&").append(pair);
        else
            options[pair.substr(0, equals)] = pair.substr(equals + 1);
    }
    return {};
}

Status readCsvOptions(LookupOptionReader& options, std::vector<std::string>& words)
{
    if (options.take("format", "csv") != "csv") return wrongLookupOption("format", "'csv'");
    for (const std::string name : {"delimiter", "quote", "escape", "comment", "encoding", "null",
                                   "decimal", "thousands", "time_format", "time_zone"}) {
        const std::string value = options.take(name);
        if (value.empty()) continue;
        std::ranges::replace(words.emplace_back(name), '_', '-');
        words.back().append("=").append(value);
        const Result<Dialect> dialect = dialectOfWords(words);
        if (!dialect.ok() && name == "delimiter") return wrongLookupOption(name, "';' or 'tab'");
        if (!dialect.ok()) return dialect.error();
    }
    FS_TRY_STATUS(FieldForms::of(dialectOfWords(words).value()));
    return {};
}

Status readCacheOptions(LookupOptionReader& options, LookupCacheLimits& cache)
{
    if (const std::string text = options.take("cache_rows"); !text.empty()) {
        const auto rows = parseCell(text, {TypeKind::kBigint});
        if (rows < 0 || rows > 100'000'000) return wrongLookupOption("cache_rows", "'100000'");
        cache.rows = static_cast<std::size_t>(*rows);
    }
    if (const std::string text = options.take("cache_ttl"); !text.empty()) {
        const auto ms = parseCell(text, {TypeKind::kInterval});
        if (ms < 0 || ms > kSpanMaxMs)
            return wrongLookupOption("cache_ttl", "'10s', or '0' for no cache");
        cache.ttl = std::chrono::milliseconds(*ms);
    }
    return {};
}

Result<PostgresSettings> readServerOptions(LookupOptionReader& options)
{
    std::string url = options.take("url");
    if (url.empty()) return wrongLookupOption("url", "'postgres://HOST/DATABASE'");
    if (url.starts_with("jdbc:")) url.erase(0, url.find(':') + 1);
    const std::size_t query = url.find('?');
    FS_TRY(PostgresSettings settings,
           parsePostgres(url.substr(0, query),
                         query == std::string::npos ? "" : url.substr(query + 1)));
    for (const char* name : {"user", "password"})
        if (const std::string value = options.take(name); !value.empty()) settings[name] = value;
    return settings;
}

}  // namespace

Result<LookupAddress> parseLookupAddress(Options options, const std::string& name)
{
    using Kind = LookupAddress::Kind;
    FS_TRY_STATUS(expandLookupUri(options));
    LookupOptionReader reader(std::move(options));
    LookupAddress address;
    const std::string connector = reader.take("connector", "file");
    if (connector == "postgres" || connector == "postgresql") {
        address.kind = Kind::kPostgres;
        FS_TRY(address.connection, readServerOptions(reader));
    } else if (connector == "sqlite" || connector == "file" || connector == "filesystem") {
        address.kind = connector == "sqlite" ? Kind::kSqlite : Kind::kCsv;
        address.path = reader.take("path");
        if (address.path.empty()) return wrongLookupOption("path", "'FILE'");
        FS_TRY_STATUS(refuseClusterFolder(address.path));
    } else {
        return wrongLookupOption("connector", "'file', 'sqlite' or 'postgres'");
    }
    if (address.kind == Kind::kCsv) {
        FS_TRY_STATUS(readCsvOptions(reader, address.dialect));
    } else {
        address.table = reader.take("table", name);
        FS_TRY_STATUS(readCacheOptions(reader, address.cache));
    }
    FS_TRY_STATUS(reader.finish());
    return address;
}

Result<ColumnList> locateColumns(const Fields& wanted, const std::vector<std::string>& names)
{
    ColumnList positions;
    for (const Field& field : wanted) {
        const std::vector<std::size_t> found = columnsNamed(field.name, names);
        if (found.empty())
            return Error{Errc::kInvalid, "there is no column '" + field.name + "': the table "
                                             + nameAdvice(field.name, names)};
        if (found.size() > 1)
            return Error{Errc::kInvalid, "two columns are named '" + field.name + "': rename one"};
        positions.push_back(found[0]);
    }
    return positions;
}

}  // namespace foreshard::sql
