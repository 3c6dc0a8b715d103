#include "engine/connectors/broker/registry_client.h"

#include "engine/common/base/hex.h"
#include "engine/common/env/real/environment.h"
#include "engine/connectors/format/readable.h"

#include <algorithm>

namespace foreshard {
namespace {

constexpr std::size_t kSchemaReferencesMax = 100;
constexpr char kRegistryLogin[] = "basic.auth.user.info";
constexpr char kRegistryToken[] = "bearer.auth.token";
constexpr std::pair<const char*, const char*> kRegistryHeaders[] = {
    {kRegistryToken, "Authorization: Bearer "},
    {"bearer.auth.logical.cluster", "target-sr-cluster: "},
    {"bearer.auth.identity.pool.id", "Confluent-Identity-Pool-Id: "}};

// The name with the prefix "schema.registry." takes precedence.
const std::string* registrySetting(const BrokerSettings& settings, const std::string& name)
{
    auto found = settings.find("schema.registry." + name);
    // Without the prefix, these are the files for the broker.
    if (found == settings.end() && !name.starts_with("ssl.")) found = settings.find(name);
    return found == settings.end() ? nullptr : &found->second;
}

HttpRequest registryRequestOf(const BrokerSettings& settings, std::string url)
{
    HttpRequest request{.url = std::move(url), .limits = {.total = 10s}};
    for (const auto& [name, field] : {std::pair{kRegistryLogin, &request.login},
                                      {"ssl.ca.location", &request.tls.authority},
                                      {"ssl.certificate.location", &request.tls.certificate},
                                      {"ssl.key.location", &request.tls.key}})
        if (const std::string* const value = registrySetting(settings, name)) *field = *value;
    // A token that was copied from a file may end with a line break.
    for (const auto& [name, header] : kRegistryHeaders)
        if (const std::string* const value = registrySetting(settings, name))
            request.headers.push_back(header + value->substr(0, value->find_first_of("\r\n")));
    return request;
}

// A reference without a context is in that of its parent, whose subject is ":.CONTEXT:NAME".
std::string inContextOf(const std::string& parent, const std::string& subject)
{
    if (!parent.starts_with(":.") || subject.starts_with(":.")) return subject;
    return parent.substr(0, parent.find(':', 1) + 1) + subject;
}

std::string pathSegment(BytesView text)
{
    std::string out;
    for (const char c : text) {
        const bool plain = std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '-' || c == '_';
        out += plain ? std::string(1, c) : '%' + toHex({&c, 1});
    }
    return out;
}

}  // namespace

RegistryClient::RegistryClient(const FeedOptions& options, std::function<bool()> isClosed)
    : urls_(options.registry.urls),
      settings_(options.address.settings),
      isClosed_(std::move(isClosed))
{
    const bool hasLogin = std::ranges::any_of(
        settings_, [](const auto& setting) { return setting.first.ends_with(kRegistryLogin); });
    const std::string_view token = environmentValue("FORESHARD_REGISTRY_TOKEN");
    if (!token.empty() && !hasLogin) settings_.emplace(kRegistryToken, token);
    const std::string_view login = environmentValue("FORESHARD_REGISTRY_AUTH");
    if (!login.empty()) settings_.emplace(kRegistryLogin, login);
}

Result<HttpResponse> RegistryClient::request(const std::string& path)
{
    HttpRequest call = registryRequestOf(settings_, url() + path);
    call.isCancelled = [this](std::uint64_t) { return isClosed_(); };
    Result<HttpResponse> reply = HttpClient().send(call);
    if (reply.ok()) return reply;
    const Errc code = reply.error().code;
    if (code == Errc::kUnsupported) return Error{Errc::kUnsupported, "it is larger than 1 MiB"};
    const std::string what =
        "the schema registry " + url() + " cannot be reached: " + reply.error().message;
    if (code == Errc::kInvalid)
        return Error{Errc::kInvalid,
                     what + ": check its URL and the settings schema.registry.ssl.*"};
    return Error{Errc::kUnavailable, what + ": waiting"};
}

Result<JsonDocument> RegistryClient::getFromCurrent(const std::string& path)
{
    FS_TRY(const HttpResponse reply, request(path));
    JsonDocument body = JsonDocument::parse(reply.body).value_or(JsonDocument{});
    if (reply.status == 200 && !body["schema"].text.empty()) return body;
    const std::string said = readable(body["message"].text, 400);
    const std::string reason = said.empty() ? "" : " (\"" + said + "\")";
    const std::string what =
        "the schema registry " + url() + " answered HTTP " + std::to_string(reply.status) + reason;
    if (reply.status >= 500 || reply.status == 408 || reply.status == 429)
        return Error{Errc::kUnavailable, what + ": waiting"};
    if (reply.status == 401 || reply.status == 403)
        return Error{Errc::kInvalid,
                     what + ": the login is missing or wrong: set FORESHARD_REGISTRY_AUTH, or "
                            "basic.auth.user.info in the settings file, to USER:PASSWORD; for a "
 "token, set FORESHARD_REGISTRY_TOKEN or bearer.auth.token"};
    if (body["error_code"].integer().value_or(0) / 100 == 404)
        return Error{Errc::kNotFound, url() + path + " does not exist" + reason};
    return Error{Errc::kInvalid, what + " without a schema: the URL may be wrong: check registry="};
}

Result<JsonDocument> RegistryClient::get(const std::string& path)
{
    for (std::size_t tried = 1;; ++tried) {
        Result<JsonDocument> body = getFromCurrent(path);
        if (body.ok() || body.error().code != Errc::kUnavailable) return body;
        std::rotate(urls_.begin(), urls_.begin() + 1, urls_.end());
        if (tried == urls_.size() || isClosed_()) return body;
    }
}

Status RegistryClient::addReferences(const JsonDocument& schema, std::set<std::string>& seen,
                                     RegisteredSchema& out)
{
    for (const JsonDocument& reference : schema["references"].items) {
        if (!seen.insert(reference["name"].text).second) continue;
        if (seen.size() > kSchemaReferencesMax)
            return Error{Errc::kUnsupported, "it refers to more than 100 other schemas"};
        const std::string subject = inContextOf(schema["subject"].text, reference["subject"].text);
        FS_TRY(const JsonDocument other,
               get("/subjects/" + pathSegment(subject) + "/versions/"
                   + pathSegment(reference["version"].text) + "?deleted=true"));
        FS_TRY_STATUS(addReferences(other, seen, out));
        out.texts.push_back({reference["name"].text, other["schema"].text});
    }
    return {};
}

Result<RegisteredSchema> RegistryClient::fetch(std::uint32_t id, const std::string& subject)
{
    const std::string path = "/schemas/ids/" + std::to_string(id);
    Result<JsonDocument> schema = get(path + "?subject=" + pathSegment(subject));
    // The producer may name its subjects differently.
    if (!schema.ok() && schema.error().code != Errc::kUnavailable) schema = get(path);
    if (!schema.ok()) return schema.error();
    return withReferences(*schema, "schema " + std::to_string(id));
}

Result<RegisteredSchema> RegistryClient::fetchLatest(const std::string& subject)
{
    FS_TRY(const JsonDocument schema,
           get("/subjects/" + pathSegment(subject) + "/versions/latest"));
    return withReferences(schema, subject);
}

Result<RegisteredSchema> RegistryClient::withReferences(const JsonDocument& schema,
                                                        std::string name)
{
    RegisteredSchema out{schema["schemaType"].text, {}};
    if (out.type.empty()) out.type = "AVRO";
    std::set<std::string> seen;
    FS_TRY_STATUS(addReferences(schema, seen, out));
    out.texts.push_back({std::move(name), schema["schema"].text});
    return out;
}

}  // namespace foreshard
