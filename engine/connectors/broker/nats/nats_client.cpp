#include "engine/connectors/broker/nats/nats_client.h"

#include "engine/common/base/hex.h"
#include "engine/connectors/format/nearest_name.h"
#include "engine/connectors/format/readable.h"

#include <algorithm>
#include <vector>

namespace foreshard {
namespace {

constexpr std::int64_t kPingIntervalMs = 2000;
constexpr int kPingsUnansweredMax = 3;
constexpr std::chrono::milliseconds kGlance = 200ms;
constexpr Nanos kElectionMax = 10s;  // nats-server draws its timeout from 4 to 9 s
// libnats itself returns this status only with an option that is never set here.
constexpr natsStatus kNoStreamLeader = NATS_NOT_YET_CONNECTED;

Status checkNames(const BrokerSettings& settings)
{
    static const std::vector<std::string> kNames = {
        "auth.user",    "auth.password", "auth.token", "auth.creds", "auth.nkey", "auth.seed",
        "tls.required", "tls.ca",        "tls.cert",   "tls.key",    "tls.name",  "tls.pinned",
        "sync.files"};
    for (const auto& [name, value] : settings) {
        if (isRegistrySetting(name)) continue;
        if (std::find(kNames.begin(), kNames.end(), name) == kNames.end())
            return Error{Errc::kInvalid, "there is no NATS setting " + readable(name)
                                             + ": the client " + nameAdvice(name, kNames)};
        if (name == "tls.required" && value != "true")
            return Error{Errc::kInvalid,
                         "the NATS setting tls.required is refused: it can only be true: set it to "
                         "true, or remove it"};
    }
    return {};
}

// Null: not set.
const char* valueOf(const BrokerSettings& settings, const char* name)
{
    const auto found = settings.find(name);
    return found == settings.end() ? nullptr : found->second.c_str();
}

Status accepted(natsStatus status)
{
    if (status == NATS_OK) return {};
    return Error{Errc::kInvalid,
                 "the NATS client cannot start: " + natsReason(status) + ": check its settings"};
}

Status setLogin(natsOptions* options, const BrokerSettings& settings)
{
    if (const char* user = valueOf(settings, "auth.user"))
        FS_TRY_STATUS(
            accepted(natsOptions_SetUserInfo(options, user, valueOf(settings, "auth.password"))));
    if (const char* token = valueOf(settings, "auth.token"))
        FS_TRY_STATUS(accepted(natsOptions_SetToken(options, token)));
    if (const char* file = valueOf(settings, "auth.creds"))
        FS_TRY_STATUS(accepted(natsOptions_SetUserCredentialsFromFiles(options, file, nullptr)));
    if (const char* key = valueOf(settings, "auth.nkey"))
        return accepted(natsOptions_SetNKeyFromSeed(options, key, valueOf(settings, "auth.seed")));
    return {};
}

Status setTls(natsOptions* options, const BrokerSettings& settings)
{
    const auto ofTls = [](const auto& setting) { return setting.first.starts_with("tls."); };
    if (std::none_of(settings.begin(), settings.end(), ofTls)) return {};
    FS_TRY_STATUS(accepted(natsOptions_SetSecure(options, true)));
    if (const char* file = valueOf(settings, "tls.ca"))
        FS_TRY_STATUS(accepted(natsOptions_LoadCATrustedCertificates(options, file)));
    if (const char* hex = valueOf(settings, "tls.pinned"))
        FS_TRY_STATUS(
            accepted(natsOptions_SetCATrustedCertificates(options, fromHex(hex).c_str())));
    if (const char* file = valueOf(settings, "tls.cert"))
        FS_TRY_STATUS(accepted(
            natsOptions_LoadCertificatesChain(options, file, valueOf(settings, "tls.key"))));
    if (const char* name = valueOf(settings, "tls.name"))
        return accepted(natsOptions_SetExpectedHostname(options, name));
    return {};
}

// Without a handler the library prints to standard error. The call that is hit fails as well.
void ignoreError(natsConnection* /*connection*/, natsSubscription* /*subscription*/,
                 natsStatus /*status*/, void* /*closure*/)
{
}

}  // namespace

Result<NatsOptions> natsOptionsFor(const BrokerAddress& address)
{
    FS_TRY_STATUS(checkNames(address.settings));
    // By default, the library tries a busy mutex 2,000 times before it waits.
    [[maybe_unused]] static const natsStatus kOpened = nats_Open(0);
    NatsOptions owner;
    FS_TRY_STATUS(accepted(natsOptions_Create(Into(owner))));
    natsOptions* options = owner.get();
    std::vector<const char*> servers;
    servers.reserve(address.servers.size());
    for (const std::string& server : address.servers)
        servers.push_back(server.c_str());
    for (const natsStatus status :
         {natsOptions_SetServers(options, servers.data(), static_cast<int>(servers.size())),
          natsOptions_SetName(options, "foreshard"), natsOptions_SetAllowReconnect(options, false),
          natsOptions_SetTimeout(options, kNatsPatience.count()),
          natsOptions_SetWriteDeadline(options, kNatsPatience.count()),
          natsOptions_SetPingInterval(options, kPingIntervalMs),
          natsOptions_SetMaxPingsOut(options, kPingsUnansweredMax),
          natsOptions_SetErrorHandler(options, ignoreError, nullptr)})
        FS_TRY_STATUS(accepted(status));
    FS_TRY_STATUS(setLogin(options, address.settings));
    FS_TRY_STATUS(setTls(options, address.settings));
    return owner;
}

Result<NatsClient> connectNats(const BrokerAddress& address)
{
    FS_TRY(const NatsOptions options, natsOptionsFor(address));
    NatsClient client;
    // A machine that is gone refuses nothing: the others are asked before it gets its time.
    natsStatus status = NATS_TIMEOUT;
    for (const auto wait : {kGlance, kNatsPatience}) {
        if (status == NATS_OK || (wait == kGlance && address.servers.size() == 1)) continue;
        FS_TRY_STATUS(accepted(natsOptions_SetTimeout(options.get(), wait.count())));
        status = natsConnection_Connect(Into(client.connection), options.get());
    }
    const std::string who = "NATS at " + serverList(address);
    if (status == NATS_CONNECTION_AUTH_FAILED || status == NATS_SSL_ERROR
        || status == NATS_SECURE_CONNECTION_WANTED || status == NATS_SECURE_CONNECTION_REQUIRED)
        return Error{Errc::kInvalid, who + " cannot be used: " + natsReason(status)
                                         + ": check the settings auth.* and tls.*"};
    if (status != NATS_OK)
        return Error{Errc::kUnavailable,
                     who + " is not responding: " + natsReason(status)
                         + ": check the address, and that the server is running"};
    jsOptions usual;
    jsOptions_Init(&usual);
    usual.Wait = kNatsPatience.count();
    FS_TRY_STATUS(accepted(
        natsConnection_JetStream(Into(client.jetStream), client.connection.get(), &usual)));
    return client;
}

void ElectionWatch::failed()
{
    const auto now = std::chrono::steady_clock::now();
    if (now - last_ > kElectionMax) first_ = now;
    last_ = now;
}

jsOptions* ElectionWatch::options()
{
    const bool elects = std::chrono::steady_clock::now() - first_ < kElectionMax;
    jsOptions_Init(&options_);
    options_.Wait = (elects ? kGlance : kNatsPatience).count();
    return &options_;
}

natsStatus leaderStreamInfo(JetStreamInfo& info, jsCtx* context, const std::string& stream,
                            jsOptions* options, jsErrCode* code)
{
    const natsStatus status = js_GetStreamInfo(Into(info), context, stream.c_str(), options, code);
    if (status != NATS_OK) return status;
    if (info->Config == nullptr) return NATS_PROTOCOL_ERROR;
    const jsClusterInfo* cluster = info->Cluster;
    if (cluster == nullptr) return NATS_OK;
    const auto isSet = [](const char* text) { return text != nullptr && *text != '\0'; };
    // A server that has not joined the stream's Raft group yet names itself and no other replica.
    const bool isStarting =
        isSet(cluster->Name) && info->Config->Replicas > 1 && cluster->ReplicasLen == 0;
    return isSet(cluster->Leader) && !isStarting ? NATS_OK : kNoStreamLeader;
}

std::string natsReason(natsStatus status)
{
    if (status == kNoStreamLeader) return "the stream has no leader";
    natsStatus last = NATS_OK;
    const char* text = nats_GetLastError(&last);
    if (text == nullptr || last != status) return natsStatus_GetText(status);
    // The library begins with its own place: "(conn.c:1996): ".
    std::string_view reason = text;
    if (const std::size_t end = reason.find("): ");
        reason.starts_with('(') && end != std::string_view::npos)
        reason.remove_prefix(end + 3);
    return reason.empty() ? natsStatus_GetText(status) : readable(reason, 300);
}

std::string permissionComplaint(const NatsClient& client)
{
    const char* text = nullptr;
    const natsStatus last = natsConnection_GetLastError(client.connection.get(), &text);
    return last == NATS_NOT_PERMITTED ? readable(text, 300) : "";
}

std::string natsReason(natsStatus status, const NatsClient& client)
{
    std::string reason = natsReason(status);
    const std::string complaint = status == NATS_TIMEOUT ? permissionComplaint(client) : "";
    if (!complaint.empty()) reason += " (" + complaint + ')';
    return reason;
}

}  // namespace foreshard
