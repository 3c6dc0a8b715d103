#include "engine/connectors/broker/broker_address.h"

#include "engine/common/model/connectors/registry.h"
#include "engine/connectors/format/readable.h"
#include "engine/connectors/format/source_uri.h"

#include <charconv>
#include <fstream>
#include <utility>

namespace foreshard {
namespace {

constexpr std::size_t kSettingsBytesMax = 1U << 20U;
constexpr std::size_t kNowhere = std::string_view::npos;

std::string schemeOf(const BrokerAddress& address)
{
    return std::string(address.connector->name) + ':';
}

Error invalid(const BrokerAddress& address, const std::string& why)
{
    return {Errc::kInvalid, "the " + schemeOf(address) + " address is invalid: " + why
                                + ": write " + schemeOf(address)
                                + "HOST:PORT[,HOST:PORT]/NAME?a=1&b=2, with %XX for each of "
                                  "/ ? & , @ % inside a name or a password"};
}

// A % that no two hex digits follow is itself.
std::string encoded(std::string_view text)
{
    static constexpr std::string_view kHex = "0123456789ABCDEF";
    std::string out;
    for (const char c : text) {
        const auto byte = static_cast<unsigned char>(c);
        if (byte > ' ' && byte < 0x7F && std::string_view("%?&@").find(c) == kNowhere)
            out.push_back(c);
        else
            out.append({'%', kHex[byte / 16U], kHex[byte % 16U]});
    }
    return out;
}

std::string_view trimmed(std::string_view text)
{
    const std::size_t first = text.find_first_not_of(" \t\r");
    if (first == kNowhere) return {};
    return text.substr(first, text.find_last_not_of(" \t\r") + 1 - first);
}

bool cutPrefix(std::string_view& text, std::string_view prefix)
{
    if (!text.starts_with(prefix)) return false;
    text.remove_prefix(prefix.size());
    return true;
}

bool isHostAndPort(std::string_view server)
{
    static constexpr std::string_view kOfHosts =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789.-_:[]";
    if (server.empty() || server.find_first_not_of(kOfHosts) != kNowhere) return false;
    const std::size_t colon = server.rfind(':');
    if (colon == kNowhere || server.ends_with(']')) return true;
    std::uint16_t port = 0;
    const char* end = server.data() + server.size();
    return std::from_chars(server.data() + colon + 1, end, port).ptr == end && port > 0;
}

void takeLogin(std::string_view& server, BrokerSettings& settings)
{
    const std::size_t at = server.rfind('@');
    if (at == kNowhere) return;
    const std::string_view login = server.substr(0, at);
    const std::size_t colon = login.find(':');
    settings[colon == kNowhere ? "auth.token" : "auth.user"] =
        percentDecoded(login.substr(0, colon));
    if (colon != kNowhere) settings["auth.password"] = percentDecoded(login.substr(colon + 1));
    server.remove_prefix(at + 1);
}

// Leaves what is behind the servers in `rest`.
Status takeServers(std::string_view& rest, BrokerAddress& out)
{
    const bool urls = out.traits().serversAreUrls;
    do {
        cutPrefix(rest, "//");
        if (urls) cutPrefix(rest, schemeOf(out) + "//");
        if (urls && cutPrefix(rest, "tls://")) out.settings["tls.required"] = "true";
        std::string_view server = rest.substr(0, rest.find_first_of(",/"));
        rest.remove_prefix(server.size());
        if (urls) takeLogin(server, out.settings);
        if (!isHostAndPort(server)) return invalid(out, "a server is not of the form HOST:PORT");
        out.servers.emplace_back(server);
    } while (cutPrefix(rest, ","));
    return {};
}

Status takeParameters(std::string_view query, BrokerAddress& out)
{
    for (const std::string_view part : splitAt(query, '&')) {
        const std::size_t equals = part.find('=');
        const std::string_view name = part.substr(0, equals);
        const bool isSetting = name.find('.') != kNowhere || name == "acks" || name == "retries";
        auto& into = isSetting ? out.settings : out.options;
        // Options are shown, and a setting behind a second ? would be with them.
        if (&into == &out.options && part.find('?') != kNowhere)
            return invalid(out, "there is a second ?");
        if (equals == kNowhere || name.empty()
            || !into.emplace(name, percentDecoded(part.substr(equals + 1))).second)
            return invalid(out, "parameters must be unique name=value pairs, joined by &");
    }
    const auto registry = out.options.find("registry");
    if (registry != out.options.end() && registry->second.find('@') != kNowhere)
        return Error{Errc::kInvalid,
                     "the registry URL is refused: its login would be stored and shown: put "
                     "USER:PASSWORD in FORESHARD_REGISTRY_AUTH"};
    if (auto file = out.options.extract("settings")) out.settingsFile = std::move(file.mapped());
    return {};
}

}  // namespace

std::vector<std::string_view> splitAt(std::string_view text, char separator)
{
    std::vector<std::string_view> parts;
    for (std::size_t end = text.find(separator); end != kNowhere; end = text.find(separator)) {
        parts.push_back(text.substr(0, end));
        text.remove_prefix(end + 1);
    }
    parts.push_back(text);
    return parts;
}

bool isBrokerUri(std::string_view uri) { return brokerTraitsOf(uri) != nullptr; }

Result<BrokerAddress> parseBrokerAddress(std::string_view uri)
{
    BrokerAddress out;
    if (!isBrokerUri(uri))
        return Error{Errc::kInvalid, "the address is invalid: its scheme is not a broker's: "
                                         + connectorUsage(ConnectorRole::kSource)};
    out.connector = connectorOf(uri);
    cutPrefix(uri, schemeOf(out));
    const std::size_t question = uri.find('?');
    std::string_view rest = uri.substr(0, question);
    FS_TRY_STATUS(takeServers(rest, out));
    if (!cutPrefix(rest, "/") || rest.empty())
        return invalid(out, "the name after the servers is missing");
    // Most likely the rest of a password with a slash in it.
    if (rest.find('@') != kNowhere) return invalid(out, "there is an @ after the servers");
    if (rest.find('&') != kNowhere) return invalid(out, "there is an & before the ?");
    out.target = percentDecoded(rest);
    if (question != kNowhere) FS_TRY_STATUS(takeParameters(uri.substr(question + 1), out));
    return out;
}

Result<BrokerAddress> withSettingsFile(BrokerAddress address)
{
    if (address.settingsFile.empty()) return address;
    const std::string what = "settings file " + readable(address.settingsFile, 256);
    std::ifstream file(address.settingsFile, std::ios::binary);
    std::string text(kSettingsBytesMax, '\0');
    file.read(text.data(), static_cast<std::streamsize>(text.size()));
    if (!file.eof())
        return Error{Errc::kNotFound, what + " cannot be read: it is missing, owned by another "
                                             "user, or larger than 1 MiB: check its path and "
                                             "permissions"};
    text.resize(static_cast<std::size_t>(file.gcount()));
    std::size_t number = 0;
    for (const std::string_view whole : splitAt(text, '\n')) {
        ++number;
        const std::string_view line = trimmed(whole);
        if (line.empty() || line.starts_with('#')) continue;
        const std::size_t equals = line.find('=');
        if (equals == kNowhere || equals == 0)
            return Error{Errc::kInvalid, what + " is invalid: line " + std::to_string(number)
                                             + " is not a setting: write NAME=VALUE"};
        address.settings.emplace(trimmed(line.substr(0, equals)), trimmed(line.substr(equals + 1)));
    }
    address.settingsFile.clear();
    return address;
}

std::string serverList(const BrokerAddress& address)
{
    std::string list;
    for (const std::string& server : address.servers)
        list.append(list.empty() ? "" : ",").append(server);
    return list;
}

std::string publicUri(const BrokerAddress& address)
{
    std::string uri = schemeOf(address) + serverList(address) + "/" + encoded(address.target);
    const char* separator = "?";
    for (const auto& [name, value] : address.options)
        uri.append(std::exchange(separator, "&")).append(encoded(name) + "=" + encoded(value));
    return uri;
}

}  // namespace foreshard
