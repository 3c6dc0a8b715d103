#include "engine/connectors/sink/sink_uri.h"

#include "engine/common/model/endpoint.h"

#include <algorithm>
#include <array>
#include <string_view>

namespace foreshard {
namespace {

using Kind = SinkUri::Kind;

struct Scheme {
    std::string_view name;
    Kind kind;
    std::array<std::string_view, 3> parameters = {};  // beside the mode
    bool server = false;  // it may have a password, and has its client's parameters, too
};

constexpr std::array kSchemes = {
    Scheme{"null:", Kind::kNull},
    Scheme{"jsonl:", Kind::kFile, {"rotate", "compress"}},
    Scheme{"csv:", Kind::kFile, {"rotate", "compress", "escape-formulas"}},
    Scheme{"zmq:", Kind::kZmq},
    Scheme{"sqlite:", Kind::kSqlite, {"table", "form"}},
    Scheme{"postgres:", Kind::kPostgres, {}, true},
    Scheme{"postgresql:", Kind::kPostgres, {}, true},
    Scheme{"kafka:", Kind::kKafka, {}, true},
    Scheme{"nats:", Kind::kNats, {}, true},
};

Error invalid(const std::string& shown, const std::string& what)
{
    return {Errc::kInvalid,
        "sink " + shown + ": " + what
        + ": use null:, jsonl:FILE, csv:FILE, sqlite:FILE?table=T, postgres:CONNINFO?table=T, "
          "kafka:BROKERS/TOPIC, nats:URL/SUBJECT or zmq:ENDPOINT"};
}

Status parseParameters(SinkUri& uri, const Scheme& scheme, std::string_view query)
{
    std::string known = "mode=committed or mode=immediate";
    for (const std::string_view name : scheme.parameters)
        if (!name.empty()) known.append(", ").append(name).append("=");
    const Error wrong{
        Errc::kInvalid,
        "sink " + (scheme.server ? "" : uri.uri + " ")
            + "has an invalid parameter: parameters are unique NAME=VALUE pairs, joined by &: use "
            + known};
    for (std::size_t at = 0; at <= query.size();) {
        const std::string_view part = query.substr(at, query.find('&', at) - at);
        at += part.size() + 1;
        const std::string_view name = part.substr(0, part.find('='));
        const bool taken =
            scheme.server || name == "mode" || name == "view"
            || std::count(scheme.parameters.begin(), scheme.parameters.end(), name) > 0;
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

Result<SinkUri> parseSinkUri(const std::string& text)
{
    const auto* const scheme =
        std::find_if(kSchemes.begin(), kSchemes.end(),
                     [&text](const Scheme& one) { return text.starts_with(one.name); });
    // What follows may hold a password.
    if (scheme == kSchemes.end()) {
        const std::string front = text.substr(0, text.find_first_of(":="));
        return invalid(front.substr(front.rfind('@') + 1), "its scheme is missing or unknown");
    }
    const std::size_t query = text.rfind('?');
    SinkUri uri;
    uri.kind = scheme->kind;
    if (scheme->name == "csv:") uri.format = SinkFormat::kCsv;
    uri.target = text.substr(0, query).substr(scheme->name.size());
    uri.uri = std::string(scheme->name) + (scheme->server ? "" : uri.target);
    if (query != std::string::npos)
        FS_TRY_STATUS(parseParameters(uri, *scheme, text.substr(query + 1)));
    if (uri.kind == Kind::kNull && !uri.target.empty())
        return invalid(text, "null: takes no argument");
    if (uri.kind == Kind::kNull || scheme->server) return uri;
    if (uri.target.empty()) return invalid(text, "the file or endpoint is missing");
    if (uri.kind == Kind::kZmq) FS_TRY_STATUS(checkEndpoint("sink zmq:", uri.target));
    return uri;
}

}  // namespace foreshard
