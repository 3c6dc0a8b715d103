#include "engine/cluster/etcd/etcd_uri.h"

#include <algorithm>
#include <cctype>
#include <charconv>
#include <cstdint>

namespace foreshard {
namespace {

constexpr std::size_t kEndpointsMax = 16;

Error invalid(const std::string& why)
{
    return {Errc::kInvalid, "the address of etcd: " + why
                                + ": write http://HOST:PORT,... or "
                                  "https://HOST:PORT,...[?cacert=FILE&cert=FILE&key=FILE]; to log "
                                  "in, add the setting credentials=/FILE, and write USER:PASSWORD "
                                  "to that file"};
}

std::vector<std::string_view> split(std::string_view text, char between)
{
    std::vector<std::string_view> pieces;
    for (std::size_t at = text.find(between); at != text.npos; at = text.find(between)) {
        pieces.push_back(text.substr(0, at));
        text.remove_prefix(at + 1);
    }
    pieces.push_back(text);
    return pieces;
}

bool isHost(std::string_view host)
{
    const bool six = host.starts_with('[') && host.ends_with(']');
    if (six) host = host.substr(1, host.size() - 2);
    return !host.empty() && std::ranges::all_of(host, [six](unsigned char c) {
        if (six) return std::isxdigit(c) != 0 || c == ':' || c == '.';
        return std::isalnum(c) != 0 || c == '.' || c == '-' || c == '_';
    });
}

Result<std::string> parseEndpoint(std::string_view text, std::size_t number)
{
    if (text.ends_with('/')) text.remove_suffix(1);
    const std::string shown = "server " + std::to_string(number);
    if (!text.starts_with("http://") && !text.starts_with("https://"))
        return invalid(shown + " begins with neither http:// nor https://");
    const std::string_view place = text.substr(text.find("//") + 2);
    const std::size_t colon = place.rfind(':');
    if (colon == place.npos || !isHost(place.substr(0, colon)))
        return invalid(shown + " is not a host and a port");
    std::uint16_t port = 0;
    const char* const end = place.data() + place.size();
    if (std::from_chars(place.data() + colon + 1, end, port).ptr != end || port == 0)
        return invalid(shown + " does not end in a port");
    return std::string(text);
}

Status parseFile(std::string_view text, EtcdUri& uri)
{
    const std::string_view name = text.substr(0, text.find('='));
    std::string* const file = name == "cacert"        ? &uri.cacert
                              : name == "cert"        ? &uri.cert
                              : name == "key"         ? &uri.key
                              : name == "credentials" ? &uri.credentials
                                                      : nullptr;
    if (file == nullptr) return invalid("it has an unknown setting");
    const std::string shown = "\"" + std::string(name) + "\"";
    if (!file->empty()) return invalid(shown + " is specified twice");
    if (text.size() <= name.size() + 1 || text.find('\0') != text.npos)
        return invalid(shown + " names no file");
    *file = text.substr(name.size() + 1);
    return {};
}

}  // namespace

Result<EtcdUri> parseEtcdUri(std::string_view text)
{
    EtcdUri uri;
    const std::size_t query = text.find('?');
    const std::string_view places = text.substr(0, query);
    // A password may hold the signs at which the text is split.
    if (text.find('@') < text.find('=')) return invalid("it contains a user or password");
    for (const std::string_view one : split(places, ',')) {
        FS_TRY(std::string endpoint, parseEndpoint(one, uri.endpoints.size() + 1));
        uri.endpoints.push_back(std::move(endpoint));
    }
    if (uri.endpoints.size() > kEndpointsMax) return invalid("it has more than 16 servers");
    if (query == text.npos) return uri;
    for (const std::string_view one : split(text.substr(query + 1), '&'))
        FS_TRY_STATUS(parseFile(one, uri));
    if (uri.cert.empty() != uri.key.empty())
        return invalid("cert and key must be specified together");
    if (!uri.credentials.empty() && !uri.credentials.starts_with('/'))
        return invalid("credentials must be the absolute path of a file");
    if (uri.cacert.empty() && uri.cert.empty()) return uri;
    for (const std::string& endpoint : uri.endpoints)
        if (!endpoint.starts_with("https")) return invalid("http:// would use no certificate");
    return uri;
}

}  // namespace foreshard
