#include "engine/connectors/sink/sink_uri.h"

#include "engine/common/model/connectors/registry.h"
#include "engine/common/model/endpoint.h"

#include <algorithm>
#include <string_view>

namespace foreshard {
namespace {

using Kind = SinkUri::Kind;

Error invalid(const std::string& shown, const std::string& what)
{
    return {Errc::kInvalid,
            "sink " + shown + ": " + what + ": " + connectorUsage(ConnectorRole::kSink)};
}

// The driver of a server checks the names, because its client library has parameters too.
Status parseParameters(SinkUri& uri, bool server, std::string_view query)
{
    std::vector<std::string> names;
    if (!server) names = uri.connector().sink->optionNames(uri.uri);
    std::string known = "mode=committed or mode=immediate";
    for (const std::string& name : names)
        known.append(", ").append(name).append("=");
    const Error wrong{
        Errc::kInvalid,
        "sink " + (server ? "" : uri.uri + " ")
            + "has an invalid parameter: parameters are unique NAME=VALUE pairs, joined by &: use "
            + known};
    for (std::size_t at = 0; at <= query.size();) {
        const std::string_view part = query.substr(at, query.find('&', at) - at);
        at += part.size() + 1;
        const std::string_view name = part.substr(0, part.find('='));
        const bool taken = server || name == "mode" || name == "view"
                           || std::count(names.begin(), names.end(), name) > 0;
        if (!taken || name.empty() || name == part
            || !uri.parameters.emplace(name, part.substr(name.size() + 1)).second)
            return wrong;
    }
    if (const auto view = uri.parameters.extract("view")) uri.output = view.mapped();
    const auto mode = uri.parameters.extract("mode");
    if (!mode || mode.mapped() == nameOf(SinkMode::kCommitted)) return {};
    if (mode.mapped() != nameOf(SinkMode::kImmediate)) return wrong;
    uri.mode = SinkMode::kImmediate;
    return {};
}

}  // namespace

const Connector& SinkUri::connector() const
{
    const Connector* found = connectorOf(uri, ConnectorRole::kSink);
    FS_CHECK(found != nullptr);
    return *found;
}

std::string SinkUri::parameter(const char* name, const char* fallback) const
{
    const auto found = parameters.find(name);
    return found == parameters.end() ? fallback : found->second;
}

std::string SinkUri::writerSuffix() const
{
    return partition == 0 ? "" : ".p" + std::to_string(partition);
}

Result<SinkUri> parseSinkUri(const std::string& text)
{
    const Connector* connector = connectorOf(text, ConnectorRole::kSink);
    // What follows may hold a password.
    if (connector == nullptr) {
        const std::string front = text.substr(0, text.find_first_of(":="));
        return invalid(front.substr(front.rfind('@') + 1), "its scheme is missing or unknown");
    }
    const std::size_t query = text.rfind('?');
    const std::string_view scheme = connector->sink->prefixOf(text);
    const bool server = connector->location == ConnectorLocation::kServer;
    SinkUri uri;
    uri.kind = connector->sink->kind;
    if (scheme == "csv:") uri.format = SinkFormat::kCsv;
    uri.target = text.substr(0, query).substr(scheme.size());
    uri.uri = std::string(scheme) + (server ? "" : uri.target);
    if (query != std::string::npos)
        FS_TRY_STATUS(parseParameters(uri, server, text.substr(query + 1)));
    if (const auto plain = uri.parameters.find("plain"); plain != uri.parameters.end() && !server) {
        if (plain->second == "true")
            uri.format = isCsv(uri.format) ? SinkFormat::kPlainCsv : SinkFormat::kPlainJsonl;
        else if (plain->second != "false")
            return Error{Errc::kInvalid,
                         "sink " + uri.uri + ": plain= is invalid: use true or false"};
    }
    if (uri.kind == Kind::kNull && !uri.target.empty())
        return invalid(text, "null: takes no argument");
    if (uri.kind == Kind::kNull || server) return uri;
    if (uri.target.empty()) return invalid(text, "the file or endpoint is missing");
    if (uri.kind == Kind::kZmq) FS_TRY_STATUS(checkEndpoint("sink zmq:", uri.target));
    return uri;
}

}  // namespace foreshard
