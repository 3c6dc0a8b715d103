#include "engine/query/pipeline/table/table_options.h"

#include "engine/common/base/hex.h"
#include "engine/common/model/plain_text.h"
#include "engine/connectors/format/dialect.h"
#include "engine/connectors/format/nearest_name.h"
#include "engine/query/pipeline/table/sql_words.h"

#include <algorithm>
#include <cctype>

namespace foreshard::sql {
namespace {

using OptionNames = std::vector<std::string>;

std::string respelled(std::string name, char from, char to)
{
    std::ranges::replace(name, from, to);
    return name;
}

std::string percentEncoded(const std::string& text)
{
    std::string encoded;
    for (const char& c : text) {
        const bool plain = std::isalnum(static_cast<unsigned char>(c)) != 0
                           || BytesView("-_.,:").find(c) != BytesView::npos;
        encoded += plain ? std::string(1, c) : '%' + toHex(BytesView(&c, 1));
    }
    return encoded;
}

void addParameter(std::string& uri, const std::string& name, const std::string& value)
{
    if (value.empty()) return;
    uri += (uri.find('?') == std::string::npos ? '?' : '&') + name + '=' + percentEncoded(value);
}

// Also translates Flink's names.
std::string canonicalOption(const std::string& name)
{
    static const Options kAliases = {{"properties.bootstrap.servers", "brokers"},
                                     {"properties.group.id", "group"},
                                     {"scan.startup.mode", "start"},
                                     {"value.format", "format"},
                                     {"csv.field-delimiter", "delimiter"},
                                     {"table-name", "table"},
                                     {"username", "user"}};
    if (kAliases.contains(name)) return kAliases.at(name);
    return name.find('.') == std::string::npos ? respelled(name, '-', '_') : name;
}

std::string adviceOn(const std::string& given, const OptionNames& known)
{
    if (const std::string nearest = nearestName(given, known); !nearest.empty())
        return "did you mean '" + nearest + "'?";
    std::string list;
    for (const std::string& name : known)
        list.append(list.empty() ? "use one of " : ", ").append(name);
    return list;
}

// Hands out options by name. An option that nobody asks for is unknown.
class OptionReader {
public:
    OptionReader(const Options& options, const char* use) : use_(use)
    {
        for (const auto& [name, value] : options)
            if (!left_.emplace(canonicalOption(name), value).second)
                fail("the option '" + canonicalOption(name) + "' is given twice: remove one");
    }

    std::string take(const std::string& name, const std::string& usual = {})
    {
        if (std::ranges::count(known_, name) == 0) known_.push_back(name);
        const auto found = left_.extract(name);
        return found ? found.mapped() : usual;
    }
    std::string need(const std::string& name)
    {
        std::string value = take(name);
        if (value.empty() && missing_.empty()) missing_ = name;
        return value;
    }
    std::string choose(const std::string& name, const OptionNames& choices,
                       const std::string& usual)
    {
        std::string value = take(name, usual);
        if (value.empty())
            fail("the option '" + name + "' is missing: " + adviceOn("", choices));
        else if (std::ranges::count(choices, value) == 0)
            fail(name + " '" + printable(value) + "' is not supported for this " + use_ + ": "
                 + adviceOn(value, choices));
        return value;
    }
    bool isTrue(const std::string& name, const char* usual = "false")
    {
        return choose(name, {"true", "false"}, usual) == "true";
    }
    void moveTo(std::string& uri, const OptionNames& names)
    {
        for (const std::string& name : names)
            addParameter(uri, respelled(name, '_', '-'), take(name));
    }
    void movePropertiesTo(std::string& uri)
    {
        constexpr BytesView kPrefix = "properties.";
        std::erase_if(left_, [&](const auto& option) {
            if (!option.first.starts_with(kPrefix)) return false;
            addParameter(uri, option.first.substr(kPrefix.size()), option.second);
            return true;
        });
        known_.emplace_back("properties.NAME");
    }
    void fail(const std::string& message)
    {
        if (status_.ok()) status_ = Error{Errc::kInvalid, message};
    }
    // A misspelled option explains a missing one, so it is reported first.
    Status finish()
    {
        for (const auto& [name, value] : left_)
            fail("this " + use_ + " has no option '" + printable(name)
                 + "': " + adviceOn(name, known_));
        if (!missing_.empty())
            fail("the option '" + missing_ + "' is missing: add " + missing_ + " = '...' to WITH");
        return status_;
    }

private:
    std::string use_;
    Options left_;
    OptionNames known_;
    std::string missing_;
    Status status_;
};

std::string extensionOf(const std::string& path)
{
    std::string extension = lowerCaseWord(path.substr(path.rfind('.') + 1));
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
    return extension == "json" || extension == "jsonl" || extension == "ndjson" ? "json" : "";
}

// As the scheme of a source URI.
std::string textFormat(OptionReader& options, const std::string& path, const std::string& usual)
{
    std::string format =
        options.choose("format", {"csv", "json", "jsonl", "lines", "debezium-json"}, usual);
    if (!format.ends_with("json")) return format;
    return extensionOf(path) == "json" ? "json" : "jsonl";
}

std::string brokerUri(OptionReader& options, bool kafka, const char* target)
{
    std::string uri = kafka ? "kafka:" + options.need("brokers") : "nats:" + options.need("url");
    uri += '/' + percentEncoded(options.need(target));
    addParameter(uri, kafka ? "sasl.username" : "auth.user", options.take("user"));
    addParameter(uri, kafka ? "sasl.password" : "auth.password", options.take("password"));
    options.moveTo(uri, {"settings"});
    options.movePropertiesTo(uri);
    if (kafka) options.choose("key.format", {"json"}, "json");
    return uri;
}

std::string brokerSource(OptionReader& options, bool kafka)
{
    std::string uri = brokerUri(options, kafka, kafka ? "topic" : "stream");
    const std::string format =
        options.choose("format",
                       {"json", "csv", "avro", "protobuf", "lines", "bytes", "debezium-json",
                        "debezium-avro", "debezium-protobuf"},
                       "json");
    addParameter(uri, "format", format.substr(format.find('-') + 1));
    const std::string start = options.take("start");
    addParameter(uri, "start", start.substr(0, start.rfind("-offset")));
    if (format == "csv") addParameter(uri, "columns", options.need("columns"));
    options.moveTo(
        uri, {"registry", "keep", "on_loss", "refresh", "partitioned_by", "partitioner", "replay"});
    options.moveTo(uri,
                   kafka ? OptionNames{"group", "partitions"} : OptionNames{"consumer", "subject"});
    return uri;
}

std::string sourceUriOf(OptionReader& options)
{
    const std::string connector = options.choose(
        "connector", {"file", "kafka", "nats", "zmq", "stdin", "filesystem", "upsert-kafka"},
        "file");
    if (connector == "nats" || connector.ends_with("kafka"))
        return brokerSource(options, connector != "nats");
    if (connector == "stdin") return "-?format=" + textFormat(options, "", "");
    if (connector == "zmq")
        return "zmq:" + options.need("endpoint") + "?format=" + textFormat(options, "", "json");
    const std::string path = options.need("path");
    return textFormat(options, path, formatOfPath(path)) + ':' + path;
}

std::string databaseSink(OptionReader& options, bool sqlite, const std::string& name)
{
    std::string uri = options.need(sqlite ? "path" : "url");
    if (uri.starts_with("jdbc:")) uri.erase(0, uri.find(':') + 1);
    if (sqlite)
        uri.insert(0, "sqlite:");
    else if (!uri.starts_with("postgres:") && !uri.starts_with("postgresql:"))
        uri.insert(0, "postgres:");
    addParameter(uri, "table", options.take("table", lowerCaseWord(name)));
    options.moveTo(uri, sqlite ? OptionNames{"form"} : OptionNames{"form", "user", "password"});
    return uri;
}

std::string sinkUriOf(OptionReader& options, const std::string& name)
{
    const std::string connector =
        options.choose("connector",
                       {"file", "kafka", "nats", "zmq", "sqlite", "postgres", "blackhole",
                        "filesystem", "upsert-kafka"},
                       "file");
    if (connector == "blackhole") return "null:";
    if (connector == "zmq") return "zmq:" + options.need("endpoint");
    if (connector == "sqlite" || connector == "postgres")
        return databaseSink(options, connector == "sqlite", name);
    if (connector == "nats" || connector.ends_with("kafka")) {
        const bool kafka = connector != "nats";
        std::string uri = brokerUri(options, kafka, kafka ? "topic" : "subject");
        options.choose("format", {"json"}, "json");
        if (!kafka) options.moveTo(uri, {"on_doubt"});
        return uri;
    }
    const std::string path = options.need("path");
    const bool csv =
        options.choose("format", {"csv", "json", "jsonl"}, formatOfPath(path)) == "csv";
    std::string uri = (csv ? "csv:" : "jsonl:") + path;
    options.moveTo(uri, {"rotate", "compress", "escape_formulas"});
    return uri;
}

}  // namespace

Result<NamedSource> sourceOfTable(const Options& options)
{
    OptionReader reader(options, "source");
    NamedSource source{{}, reader.take("uri")};
    if (source.uri.empty()) source.uri = sourceUriOf(reader);
    reader.choose("envelope", {"none", "debezium", "upsert"}, "none");
    reader.take("idle");
    const auto add = [&source](const std::string& name, const std::string& value) {
        if (!value.empty()) source.options.push_back(name + '=' + value);
    };
    add("pattern", reader.take("pattern"));
    if (!reader.isTrue("header", "true")) add("no-header", "true");
    for (const DialectOption& one : dialectOptions()) {
        const std::string name = respelled(one.name, '-', '_');
        add(one.name, one.value != nullptr ? reader.take(name) : reader.isTrue(name) ? "true" : "");
    }
    FS_TRY_STATUS(reader.finish());
    FS_TRY_STATUS(idleOfTable(options));
    return source;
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
    OptionReader reader(options, "sink");
    std::string uri = reader.take("uri");
    if (uri.empty()) uri = sinkUriOf(reader, name);
    reader.moveTo(uri, {"mode"});
    FS_TRY_STATUS(reader.finish());
    return uri;
}

}  // namespace foreshard::sql
