#include "engine/connectors/broker/nats/jetstream_trial.h"

#include "engine/connectors/broker/nats/jetstream_api.h"
#include "engine/connectors/format/readable.h"

namespace foreshard {
namespace {

Error withPermissionCause(const NatsClient& client, const Error& error)
{
    const std::string complaint = permissionComplaint(client);
    if (complaint.empty()) return error;
    return Error{Errc::kInvalid, "NATS refuses the user: " + complaint}.withAdvice(
        "grant the permission, or set a permitted prefix=NAME in the address");
}

Status checkAccount(const jetstream::AccountLimits& account, std::uint64_t streams,
                    std::uint64_t bytesEach)
{
    const std::string needs = "the cluster needs " + std::to_string(streams) + " streams";
    // The temporary stream is among those in use.
    if (account.streamsMax > 0 && account.streams + streams > account.streamsMax + 1)
        return Error{Errc::kInvalid, needs + ": the account's max_streams is "
                                         + std::to_string(account.streamsMax) + ", and "
                                         + std::to_string(account.streams - 1) + " are in use"}
            .withAdvice("raise the limit, or use fewer partitions");
    if (account.bytesMax > 0 && streams * bytesEach > account.bytesMax)
        return Error{Errc::kInvalid, needs + " of max-bytes each: the account's storage holds "
                                         + std::to_string(account.bytesMax) + " bytes"}
            .withAdvice("raise the limit, or use a lower max-bytes");
    return {};
}

}  // namespace

Result<std::uint32_t> tryJetStream(const BrokerAddress& address, const StreamTrial& trial)
{
    FS_TRY(const NatsClient client, connectNats(address));
    jsCtx* const context = client.jetStream.get();
    const jetstream::StreamSpec spec{
        .name = trial.name, .subjects = trial.subject, .settings = streamSettingsOf(address)};
    JetStreamInfo info;
    ElectionWatch elections;
    jsErrCode code{};
    const auto check = [&](natsStatus status) -> Status {
        if (status == NATS_OK) return {};
        return withPermissionCause(client,
                                   jetstream::creationError(address, spec.name, status, code));
    };
    FS_TRY_STATUS(check(jetstream::ensureStream(info, context, spec, elections, &code)));
    const std::int64_t replicas = info->Config->Replicas;
    const Status written =
        check(js_Publish(nullptr, context, trial.subject.c_str(), "?", 1, nullptr, &code));
    const auto account = jetstream::askAccount(client.connection.get(), replicas);
    js_DeleteStream(context, spec.name.c_str(), nullptr, nullptr);
    if (!written.ok()) return written.error();
    if (account)
        FS_TRY_STATUS(checkAccount(*account, trial.streams,
                                   static_cast<std::uint64_t>(spec.settings.bytesMax)));
    return static_cast<std::uint32_t>(replicas);
}

}  // namespace foreshard
