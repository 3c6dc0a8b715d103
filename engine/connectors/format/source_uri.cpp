#include "engine/connectors/format/source_uri.h"

#include "engine/common/model/connectors/registry.h"

#include <charconv>
#include <optional>
#include <string_view>

namespace foreshard {
namespace {

std::optional<RecordFormatKind> formatOf(std::string_view name)
{
    if (name == "csv") return RecordFormatKind::kCsv;
    if (name == "jsonl") return RecordFormatKind::kJsonl;
    if (name == "json") return RecordFormatKind::kJson;
    if (name == "lines") return RecordFormatKind::kLines;
    return std::nullopt;
}

Error invalid(const std::string& uri, const std::string& why,
              const std::string& next = connectorUsage(ConnectorRole::kSource))
{
    return {Errc::kInvalid, "source '" + uri + "' is invalid: " + why + ": " + next};
}

// Of a source of no known kind: without what may be a login, or the value of a setting.
std::string withoutLogin(const std::string& uri)
{
    const std::size_t cut = uri.find_first_of(":=@");
    if (uri.find_first_of("=@") == std::string::npos) return uri;
    return uri.substr(0, uri[cut] == '@' ? 0 : cut + 1) + "...";
}

Error unknownKind(const std::string& uri)
{
    const std::string shown = withoutLogin(uri);
    if (const std::size_t colon = shown.find(':'); colon != std::string::npos)
        return invalid(shown, "unknown scheme '" + shown.substr(0, colon) + "'");
    if (uri.empty() || shown != uri) return invalid(shown, "it specifies no format");
    return invalid(uri, "it specifies no format",
                   "write csv:" + uri + ", jsonl:" + uri + " or lines:" + uri);
}

// "a=1&b=2" into `out`; false when a part is no name=value or comes twice.
bool parseParameters(std::string_view query, std::map<std::string, std::string>& out)
{
    while (!query.empty()) {
        const std::size_t end = query.find('&');
        const std::string_view part = query.substr(0, end);
        query = end == std::string_view::npos ? std::string_view{} : query.substr(end + 1);
        const std::size_t equals = part.find('=');
        if (equals == std::string_view::npos || equals == 0) return false;
        if (!out.emplace(part.substr(0, equals), part.substr(equals + 1)).second) return false;
    }
    return true;
}

Result<SourceUri> parseStandardInput(const std::string& uri, SourceUri out)
{
    if (uri.size() > 2 && !parseParameters(std::string_view(uri).substr(2), out.parameters))
        return invalid(uri, "parameters must be unique name=value pairs, joined by &");
    out.path = "-";
    for (const auto& [name, value] : out.parameters) {
        if (!out.connector->source->hasOption(name))
            return invalid(uri, "unknown parameter '" + name + "'");
        const auto format = formatOf(value);
        if (!format) return invalid(uri, "unknown format '" + value + "'");
        out.format = *format;
    }
    return out;
}

Result<SourceUri> parsePushed(const std::string& uri, std::string_view rest, SourceUri out)
{
    out.format = RecordFormatKind::kJsonl;
    const std::size_t question = rest.find('?');
    out.path = rest.substr(0, question);
    if (out.path.starts_with("inproc:"))
        return invalid(uri, "other programs cannot reach this endpoint",
                       "write zmq:tcp://127.0.0.1:7071 or zmq:ipc:///path");
    if (out.path.empty())
        return invalid(uri, "the endpoint is missing",
                       "write zmq:tcp://127.0.0.1:7071 or zmq:ipc:///path");
    if (question != std::string_view::npos
        && !parseParameters(rest.substr(question + 1), out.parameters))
        return invalid(uri, "parameters must be unique name=value pairs, joined by &");
    for (const auto& [name, value] : out.parameters) {
        if (!out.connector->source->hasOption(name))
            return invalid(uri, "unknown parameter '" + name + "'");
        const auto format = formatOf(value);
        // The lines of several producers are mixed: a header line would be the first one's alone.
        if (!format || *format == RecordFormatKind::kCsv || *format == RecordFormatKind::kJson)
            return invalid(uri, "producers cannot push '" + value + "'",
                           "use format=jsonl or format=lines");
        out.format = *format;
    }
    return out;
}

// Only what its rows look like: the rest, and what is wrong with it, is for
// the connector's driver.
SourceUri parseServer(std::string_view rest, SourceUri out)
{
    std::map<std::string, std::string> parameters;
    parseParameters(rest.substr(rest.find('?') + 1), parameters);
    const std::string& format = parameters["format"];
    if (format != "lines")
        out.format = format == "csv" ? RecordFormatKind::kCsv : RecordFormatKind::kJsonl;
    return out;
}

// In the path, ? is a wildcard.
Result<SourceUri> parseColumnar(const std::string& uri, std::string_view rest, SourceUri out)
{
    const std::size_t question = rest.rfind('?');
    const bool hasQuery = rest.find('=', question) < rest.find('/', question);
    out.format = RecordFormatKind::kJsonl;
    out.path = hasQuery ? rest.substr(0, question) : rest;
    if (out.path.empty()) return invalid(uri, "the path is missing");
    if (hasQuery && !parseParameters(rest.substr(question + 1), out.parameters))
        return invalid(uri, "parameters must be unique name=value pairs, joined by &");
    for (const auto& [name, value] : out.parameters)
        if (!out.connector->source->hasOption(name))
            return invalid(withoutLogin(uri), "unknown parameter '" + name + "'", "remove it");
    return out;
}

Result<SourceUri> parseSynth(const std::string& uri, std::string_view rest, SourceUri out)
{
    const std::size_t question = rest.find('?');
    out.name = rest.substr(0, question);
    if (out.name.empty()) out.name = "mixed";
    if (question != std::string_view::npos
        && !parseParameters(rest.substr(question + 1), out.parameters))
        return invalid(uri, "parameters must be unique name=value pairs, joined by &");
    return out;
}

}  // namespace

std::string percentDecoded(std::string_view text)
{
    std::string out;
    for (std::size_t i = 0; i < text.size(); ++i) {
        auto byte = static_cast<unsigned char>(text[i]);
        if (byte == '%' && i + 2 < text.size()) {
            const char* digits = &text[i + 1];
            if (std::from_chars(digits, digits + 2, byte, 16).ptr == digits + 2)
                i += 2;
            else
                byte = '%';
        }
        out.push_back(static_cast<char>(byte));
    }
    return out;
}

Result<SourceUri> parseSourceUri(const std::string& uri)
{
    SourceUri out;
    out.connector = connectorOf(uri, ConnectorRole::kSource);
    if (out.connector == nullptr) return unknownKind(uri);
    out.kind = out.connector->source->kind;
    const std::size_t colon = uri.find(':');
    const std::string_view rest = std::string_view(uri).substr(colon + 1);
    switch (out.kind) {
        case SourceKind::kStandardInput:
            return parseStandardInput(uri, std::move(out));
        case SourceKind::kSynth:
            return parseSynth(uri, rest, std::move(out));
        case SourceKind::kPushed:
            return parsePushed(uri, rest, std::move(out));
        case SourceKind::kServer:
            return parseServer(rest, std::move(out));
        case SourceKind::kFile:
            break;
    }
    if (out.isColumnar()) return parseColumnar(uri, rest, std::move(out));
    const auto format = formatOf(uri.substr(0, colon));
    FS_CHECK(format.has_value());
    if (rest.empty()) return invalid(uri, "the file name is missing");
    out.format = *format;
    out.path = rest;
    return out;
}

}  // namespace foreshard
