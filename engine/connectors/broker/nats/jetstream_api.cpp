#include "engine/connectors/broker/nats/jetstream_api.h"

#include "engine/common/base/error_reason.h"
#include "engine/connectors/format/json/json_scan.h"
#include "engine/connectors/format/readable.h"

#include <algorithm>
#include <charconv>

namespace foreshard::jetstream {
namespace {

// Null: the code is not a refusal.
const char* adviceOnRefusal(jsErrCode code)
{
    if (code == JSStreamMaxBytesRequiredErr)
        return "add max-bytes=SIZE to the address in `cluster init`, as in "
               "jetstream:HOST:PORT?max-bytes=1GB";
    if (code == JSStreamMaxStreamBytesExceededErr || code == JSStorageResourcesExceededErr)
        return "raise the storage limit, or use a lower max-bytes";
    if (code == JSStreamReplicasNotSupportedErr || code == JSNoLimitsErr)
        return "set replicas=N in the address to a number that the servers allow";
    if (code == JSMaximumStreamsLimitErr) return "raise the account's max_streams";
    if (code == JSStreamSubjectOverlapErr) return "set another prefix=NAME in the address";
    if (code == JSNotEnabledErr || code == JSNotEnabledForAccountErr) return "enable JetStream";
    return nullptr;
}

}  // namespace

natsStatus ensureStream(JetStreamInfo& info, jsCtx* context, const StreamSpec& spec,
                        ElectionWatch& elections, jsErrCode* refusal)
{
    jsErrCode own{};
    jsErrCode& code = refusal != nullptr ? *refusal : own;
    natsStatus status = leaderStreamInfo(info, context, spec.name, elections.options(), &code);
    if (code != JSStreamNotFoundErr) return status;
    const char* subjects = spec.subjects.c_str();
    jsStreamConfig config;
    jsStreamConfig_Init(&config);
    config.Name = spec.name.c_str();
    config.Subjects = &subjects;
    config.SubjectsLen = 1;
    config.Storage = js_FileStorage;
    config.Discard = spec.keepNewest > 0 ? js_DiscardOld : js_DiscardNew;
    config.MaxMsgs = spec.keepNewest;
    config.MaxMsgsPerSubject = spec.keepPerSubject;
    config.AllowDirect = spec.allowDirect;
    if (spec.settings.bytesMax > 0) config.MaxBytes = spec.settings.bytesMax;
    for (const std::int64_t replicas : {3, 1}) {
        config.Replicas = spec.settings.replicas > 0 ? spec.settings.replicas : replicas;
        status = js_AddStream(Into(info), context, &config, nullptr, &code);
        if (code != JSStreamReplicasNotSupportedErr) break;
    }
    return status;
}

Error creationError(const BrokerAddress& address, const std::string& stream, natsStatus status,
                    jsErrCode code)
{
    const std::string what = "stream " + stream + " at " + serverList(address);
    Error error{Errc::kUnavailable, natsReason(status)};
    const char* const advice = adviceOnRefusal(code);
    if (advice == nullptr)
        return error.during(what + " is unavailable")
            .withAdvice("check that most NATS servers are running, with JetStream and free space");
    error.reason = ErrorReason::kBrokerRefused;
    return error.during(what + " is refused").withAdvice(advice);
}

Status deleteStream(const NatsClient& client, const std::string& stream)
{
    const natsStatus status =
        js_DeleteStream(client.jetStream.get(), stream.c_str(), nullptr, nullptr);
    if (status == NATS_OK || status == NATS_NOT_FOUND) return {};
    return Error{Errc::kUnavailable, natsReason(status)}.during("delete the stream " + stream);
}

bool syncsOnRequest(const BrokerAddress& address)
{
    const auto wanted = address.settings.find("sync.files");
    return wanted != address.settings.end() && wanted->second == "true";
}

Status syncStream(natsConnection* connection, const BrokerAddress& address,
                  const std::string& stream)
{
    constexpr std::chrono::milliseconds kSyncTimeout = 5s;
    if (!syncsOnRequest(address)) return {};
    NatsMessage reply;
    const natsStatus status = natsConnection_RequestString(Into(reply), connection, kSyncSubject,
                                                           stream.c_str(), kSyncTimeout.count());
    if (status == NATS_OK && payloadOf(reply) == kSynced) return {};
    return Error{Errc::kUnavailable,
                 "the broker's machine has not synced its files ("
                     + (status == NATS_OK ? readable(payloadOf(reply), 300) : natsReason(status))
                     + ')'};
}

natsStatus lastMessage(NatsMessage& message, jsCtx* context, const std::string& stream,
                       const std::string& subject)
{
    jsErrCode code{};
    const natsStatus status =
        js_GetLastMsg(Into(message), context, stream.c_str(), subject.c_str(), nullptr, &code);
    return code == JSNoMessageFoundErr || code == JSStreamNotFoundErr ? NATS_OK : status;
}

std::optional<AccountLimits> askAccount(natsConnection* connection, std::int64_t replicas)
{
    NatsMessage reply;
    natsConnection_RequestString(Into(reply), connection, "$JS.API.INFO", "",
                                 kNatsPatience.count());
    if (!reply || !memberOf(reply, "error.code").empty()) return std::nullopt;
    const auto copies = static_cast<std::uint64_t>(std::max<std::int64_t>(1, replicas));
    std::string tier = "tiers.R" + std::to_string(copies) + '.';
    if (memberOf(reply, tier + "storage").empty()) tier.clear();
    const auto number = [&](const char* path) {
        return leadingNumber(memberOf(reply, tier + path));
    };
    return AccountLimits{number("limits.max_storage") / copies, number("storage") / copies,
                         number("limits.max_streams"), number("streams")};
}

bool isFull(const NatsMessage& reply)
{
    const std::uint64_t code = leadingNumber(memberOf(reply, "error.err_code"));
    return code == JSAccountResourcesExceededErr || code == JSInsufficientResourcesErr
           || code == JSStreamStoreFailedErr;
}

BytesView payloadOf(const NatsMessage& message)
{
    if (!message) return {};
    return {natsMsg_GetData(message.get()),
            static_cast<std::size_t>(natsMsg_GetDataLength(message.get()))};
}

std::string memberOf(const NatsMessage& reply, const std::string& path)
{
    JsonScan scan({path});
    if (!scan.read(payloadOf(reply))) return {};
    const JsonScan::Captured& member = scan.at(0);
    return member.isPlain() ? std::string(member.text) : std::string();
}

std::uint64_t acknowledgedSequence(const NatsMessage& reply)
{
    JsonScan scan({"error.code", "seq"});
    if (!scan.read(payloadOf(reply)) || scan.at(0).isPlain() || !scan.at(1).isPlain()) return 0;
    return leadingNumber(scan.at(1).text);
}

std::string refusalOf(const NatsMessage& reply)
{
    if (!reply) return "no reply";
    const std::string text = memberOf(reply, "error.description");
    return text.empty() ? "the stream is missing or has no leader" : readable(text, 200);
}

std::uint64_t leadingNumber(std::string_view text)
{
    std::uint64_t number = 0;
    std::from_chars(text.data(), text.data() + text.size(), number);
    return number;
}

}  // namespace foreshard::jetstream
