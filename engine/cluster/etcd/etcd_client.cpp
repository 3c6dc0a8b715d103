#include "engine/cluster/etcd/etcd_client.h"

#include "engine/cluster/etcd/etcd_refusal.h"
#include "engine/common/model/plain_text.h"

#include <algorithm>
#include <charconv>
#include <nlohmann/json.hpp>
#include <optional>
#include <sodium.h>

namespace foreshard {
namespace {

using Json = nlohmann::json;

constexpr std::size_t kAnswerBytesMax = 16U << 20U;
constexpr std::ptrdiff_t kAnswerValuesMax = 100'000;
constexpr Nanos kPerByte = 2us;  // more patience for what is under way: 500 KB/s
constexpr std::uint64_t kLeaseSecondsMax = 600;
constexpr std::uint64_t kCodeNotFound = 5;  // of gRPC
constexpr Nanos kLoginPatience = 5s;
constexpr std::size_t kRefusalBytesMax = 1024;

Error senseless() { return {Errc::kUnavailable, "its reply is not from etcd 3.4 or later"}; }

std::string quotedBase64(BytesView bytes)
{
    std::string text(sodium_base64_encoded_len(bytes.size(), sodium_base64_VARIANT_ORIGINAL), '\0');
    sodium_bin2base64(text.data(), text.size(),
                      reinterpret_cast<const unsigned char*>(bytes.data()), bytes.size(),
                      sodium_base64_VARIANT_ORIGINAL);
    text.back() = '"';
    return '"' + text;
}

// The gateway writes and reads numbers of 64 bits as strings.
std::string field(const char* name, std::uint64_t number)
{
    return std::string("\"") + name + "\":\"" + std::to_string(number) + '"';
}

std::string fieldsOf(const EtcdRange& range)
{
    return "\"key\":" + quotedBase64(range.key) + ",\"range_end\":" + quotedBase64(range.end);
}

void add(std::string& list, const std::string& item)
{
    if (!list.empty()) list += ',';
    list += item;
}

std::string bodyOf(const EtcdTransaction& transaction)
{
    std::string guards;
    std::string success;
    std::string failure;
    for (const EtcdPair& pair : transaction.ifModified) {
        add(guards, R"({"result":"EQUAL","target":"MOD","key":)" + quotedBase64(pair.key) + ','
                        + field("mod_revision", pair.modified) + '}');
    }
    for (const EtcdPair& pair : transaction.ifValue) {
        add(guards, R"({"result":"EQUAL","target":"VALUE","key":)" + quotedBase64(pair.key)
                        + ",\"value\":" + quotedBase64(pair.value) + '}');
    }
    for (const EtcdRange& range : transaction.removes)
        add(success, R"({"request_delete_range":{)" + fieldsOf(range) + "}}");
    for (const EtcdTransaction::Put& put : transaction.puts) {
        add(success, R"({"request_put":{"key":)" + quotedBase64(put.key) + ",\"value\":"
                         + quotedBase64(put.value) + ',' + field("lease", put.lease) + "}}");
    }
    for (const EtcdRange& range : transaction.reads) {
        const std::string read = R"({"request_range":{)" + fieldsOf(range) + ','
                                 + field("limit", range.limit) + ',' + field("revision", range.at)
                                 + "}}";
        add(success, read);
        add(failure, read);
    }
    return "{\"compare\":[" + guards + "],\"success\":[" + success + "],\"failure\":[" + failure
           + "]}";
}

// Not an object when it is none. Each value takes far more memory than its sign in the text.
Json parse(BytesView text)
{
    const auto begins = [](char c) { return c == '[' || c == '{' || c == ','; };
    if (std::ranges::count_if(text, begins) > kAnswerValuesMax) return {};
    return Json::parse(text, nullptr, false);
}

// Null when it is absent: the gateway leaves out what is zero, false or empty.
const Json& at(const Json& object, const char* name)
{
    static const Json kAbsent;
    const auto found = object.find(name);
    return found == object.end() ? kAbsent : *found;
}

std::optional<std::uint64_t> numberOf(const Json& value)
{
    if (value.is_null()) return 0;
    if (value.is_number_unsigned()) return value.get<std::uint64_t>();
    if (!value.is_string()) return {};
    const auto& text = value.get_ref<const std::string&>();
    std::uint64_t number = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
    if (error != std::errc{} || end != text.data() + text.size()) return {};
    return number;
}

Result<Bytes> bytesOf(const Json& value)
{
    if (value.is_null()) return Bytes{};
    if (!value.is_string()) return senseless();
    const auto& text = value.get_ref<const std::string&>();
    Bytes bytes(text.size(), '\0');
    std::size_t size = 0;
    if (sodium_base642bin(reinterpret_cast<unsigned char*>(bytes.data()), bytes.size(), text.data(),
                          text.size(), nullptr, &size, nullptr, sodium_base64_VARIANT_ORIGINAL)
        != 0)
        return senseless();
    bytes.resize(size);
    return bytes;
}

// Every answer of etcd has one; without this, "{}" would say that there are no keys.
Result<EtcdRevision> revisionOf(const Json& answer)
{
    const EtcdRevision revision = numberOf(at(at(answer, "header"), "revision")).value_or(0);
    if (revision == 0) return senseless();
    return revision;
}

Result<std::vector<EtcdPair>> pairsOf(const Json& answer, const EtcdRange& range)
{
    const Json& list = at(answer, "kvs");
    if (!answer.is_object() || !(list.is_null() || list.is_array())) return senseless();
    std::vector<EtcdPair> pairs;
    for (const Json& one : list) {
        EtcdPair pair;
        FS_TRY(pair.key, bytesOf(at(one, "key")));
        FS_TRY(pair.value, bytesOf(at(one, "value")));
        pair.modified = numberOf(at(one, "mod_revision")).value_or(0);
        const bool asked = pair.key == range.key || (pair.key > range.key && pair.key < range.end);
        const bool follows = pairs.empty() || pairs.back().key < pair.key;
        if (!asked || !follows || pair.modified == 0) return senseless();
        pairs.push_back(std::move(pair));
    }
    return pairs;
}

Result<EtcdOutcome> outcomeOf(const Json& answer, const EtcdTransaction& transaction)
{
    EtcdOutcome outcome;
    FS_TRY(outcome.revision, revisionOf(answer));
    const Json& held = at(answer, "succeeded");
    outcome.held = held.is_boolean() && held.get<bool>();
    const Json& responses = at(answer, "responses");
    std::size_t next = outcome.held ? transaction.removes.size() + transaction.puts.size() : 0;
    if ((responses.is_array() ? responses.size() : 0) != next + transaction.reads.size())
        return senseless();
    for (const EtcdRange& range : transaction.reads) {
        FS_TRY(std::vector<EtcdPair> pairs,
               pairsOf(at(responses[next++], "response_range"), range));
        outcome.read.push_back(std::move(pairs));
    }
    return outcome;
}

Result<Nanos> lastsOf(const Json& answer, EtcdLeaseId lease)
{
    const std::optional<std::uint64_t> seconds = numberOf(at(answer, "TTL"));
    if (!seconds || numberOf(at(answer, "ID")) != lease) return senseless();
    return Nanos{std::chrono::seconds(std::min(*seconds, kLeaseSecondsMax))};
}

// What etcd says of a request that it refuses; those of streams lie one deeper.
std::string complaintIn(const Json& answer)
{
    for (const Json* where : {&answer, &at(answer, "error")}) {
        const Json& message = at(*where, "message");
        if (message.is_string())
            return printable(BytesView(message.get_ref<const std::string&>()).substr(0, 200));
    }
    return {};
}

}  // namespace

HttpRequest EtcdClient::requestOf(const std::string& url, const std::string& body) const
{
    const EtcdUri& uri = servers_.uri;
    // With the second header, a server that is cut off from the others says so instead of waiting.
    HttpRequest request{
        .method = "POST",
        .url = url,
        .headers = {"Content-Type: application/json", "Grpc-Metadata-hasleader: true"},
        .body = {body},
        .tls = {uri.cacert, uri.cert, uri.key},
        .limits = {.replyBytes = kAnswerBytesMax},
        .allowsHttp2 = false};
    if (!token_.empty()) request.headers.push_back("Authorization: " + token_);
    return request;
}

Result<HttpResponse> EtcdClient::post(const std::string& url, const std::string& body,
                                      Nanos patience)
{
    const std::size_t rounds = std::min<std::size_t>(timeouts_ / servers_.uri.endpoints.size(), 3);
    const Instant until = servers_.clock.now() + patience * (1 << rounds);
    HttpRequest request = requestOf(url, body);
    request.isCancelled = [&](std::uint64_t moved) {
        return servers_.stopping
               || servers_.clock.now() >= until + kPerByte * static_cast<std::int64_t>(moved);
    };
    Result<HttpResponse> reply = http_.send(request);
    if (reply.ok()) {
        timeouts_ = 0;
        return reply;
    }
    if (reply.error().code == Errc::kTimeout) ++timeouts_;
    // An etcd that was restored from a backup does not refuse a newer token, but waits for it.
    if (rounds > 1) servers_.login.discardToken();
    if (reply.error().code == Errc::kUnsupported) return senseless();
    return reply.error().code == Errc::kInvalid ? reply.error().withCode(Errc::kUnavailable)
                                                : reply.error();
}

Result<std::string> EtcdClient::authenticate(const std::string& endpoint)
{
    FS_TRY(const EtcdCredentials credentials, readEtcdCredentials(servers_.uri));
    const Json request = {{"name", credentials.user}, {"password", credentials.password}};
    const std::string body = request.dump(-1, ' ', false, Json::error_handler_t::replace);
    token_.clear();  // etcd refuses even a login that carries an expired token
    FS_TRY(const HttpResponse reply,
           post(endpoint + "/v3/auth/authenticate", body, kLoginPatience));
    const Json answer = parse(reply.body);
    const Json& value = at(answer, "token");
    std::string token = value.is_string() ? value.get<std::string>() : "";
    if (!token.empty() && std::ranges::all_of(token, [](char c) { return c > ' ' && c <= '~'; }))
        return token;
    // A message from anything but etcd might quote the request.
    std::string message = complaintIn(answer);
    if (!message.starts_with("etcdserver: ") && !message.starts_with("auth: ")) message.clear();
    return Error{Errc::kUnavailable, "log in: " + explainEtcdRefusal(reply, message)};
}

Result<HttpResponse> EtcdClient::postLoggedIn(const std::string& endpoint, const char* path,
                                              const std::string& body)
{
    const std::string token = servers_.login.token();
    token_ = token;
    FS_TRY(HttpResponse reply, post(endpoint + path, body, patience_));
    if (reply.body.size() > kRefusalBytesMax || !needsEtcdLogin(complaintIn(parse(reply.body))))
        return reply;
    FS_TRY_STATUS(
        servers_.login.renew(token, servers_.clock.now(), [&] { return authenticate(endpoint); }));
    token_ = servers_.login.token();
    return post(endpoint + path, body, patience_);
}

template <class T, class Read>
Result<T> EtcdClient::call(const char* path, const std::string& body, const Read& read)
{
    std::size_t server = servers_.current;
    const std::string& endpoint = servers_.uri.endpoints[server];
    const Result<HttpResponse> reply = postLoggedIn(endpoint, path, body);
    std::string why;
    if (reply.ok()) {
        const Json answer = parse(reply->body);
        Result<T> result = read(answer);
        if (result.ok()) return result;
        why = complaintIn(answer);
        why = why.empty() && reply->status == 200 ? result.error().message
                                                  : explainEtcdRefusal(*reply, why);
    } else {
        why = reply.error().message;
    }
    // Unless another client has gone on already.
    servers_.current.compare_exchange_strong(server, (server + 1) % servers_.uri.endpoints.size());
    return Error{Errc::kUnavailable, "etcd at " + endpoint + ": " + why};
}

Result<EtcdOutcome> EtcdClient::run(const EtcdTransaction& transaction)
{
    return call<EtcdOutcome>("/v3/kv/txn", bodyOf(transaction),
                             [&](const Json& answer) { return outcomeOf(answer, transaction); });
}

Result<Nanos> EtcdClient::grant(EtcdLeaseId lease, Nanos wanted)
{
    const auto seconds = std::chrono::ceil<std::chrono::seconds>(wanted).count();
    const std::string body =
        '{' + field("ID", lease) + ',' + field("TTL", static_cast<std::uint64_t>(seconds)) + '}';
    return call<Nanos>("/v3/lease/grant", body,
                       [lease](const Json& answer) { return lastsOf(answer, lease); });
}

Result<Nanos> EtcdClient::renew(EtcdLeaseId lease)
{
    return call<Nanos>(
        "/v3/lease/keepalive", '{' + field("ID", lease) + '}',
        [lease](const Json& answer) { return lastsOf(at(answer, "result"), lease); });
}

Status EtcdClient::revoke(EtcdLeaseId lease)
{
    const auto read = [](const Json& answer) -> Result<EtcdRevision> {
        if (numberOf(at(answer, "code")) == kCodeNotFound) return EtcdRevision{0};
        return revisionOf(answer);
    };
    const auto done = call<EtcdRevision>("/v3/lease/revoke", '{' + field("ID", lease) + '}', read);
    return done.ok() ? Status{} : done.error();
}

void EtcdClient::watch(const EtcdRange& range, const std::function<void(EtcdRevision)>& changed)
{
    const std::size_t server = servers_.current;
    const Instant until = servers_.clock.now() + patience_;
    Bytes line;
    const auto take = [&](BytesView piece) {
        for (std::size_t end = piece.find('\n'); end != piece.npos; end = piece.find('\n')) {
            const Json answer = parse(std::exchange(line, {}).append(piece.substr(0, end)));
            piece.remove_prefix(end + 1);
            const Json& result = at(answer, "result");
            const Result<EtcdRevision> revision = revisionOf(result);
            if (!revision.ok() || at(result, "canceled") == true) return false;
            changed(*revision);
        }
        line += piece;
        return line.size() <= kAnswerBytesMax;
    };
    token_ = servers_.login.token();  // the other calls keep it valid
    HttpRequest request = requestOf(servers_.uri.endpoints[server] + "/v3/watch",
                                    R"({"create_request":{)" + fieldsOf(range) + "}}");
    request.onPiece = take;
    request.isCancelled = [&](std::uint64_t) {
        return servers_.stopping || servers_.current != server || servers_.clock.now() >= until;
    };
    // However it ends, another one begins; what is wrong with a server the other calls tell.
    static_cast<void>(http_.send(request));
}

}  // namespace foreshard
