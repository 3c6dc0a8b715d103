#include "engine/server/services/sync_responder.h"

#include "engine/connectors/broker/nats/jetstream_api.h"

namespace foreshard {
namespace {

constexpr std::size_t kSyncRequestsMax = 256;    // answered together
constexpr std::size_t kSyncedStreamsMax = 4096;  // deleted streams must not pile up

}  // namespace

SyncResponder::SyncResponder(BrokerAddress address, std::string store)
    : address_(std::move(address)), store_(std::move(store))
{
    FS_CHECK(!store_.empty());
}

Status SyncResponder::connect()
{
    if (requests_ && !natsConnection_IsClosed(client_.connection.get())) return {};
    requests_.reset();
    client_.jetStream.reset();
    FS_TRY(client_, connectNats(address_));
    natsConnection* const connection = client_.connection.get();
    natsStatus status =
        natsConnection_SubscribeSync(Into(requests_), connection, jetstream::kSyncSubject);
    if (status == NATS_OK) status = natsConnection_FlushTimeout(connection, kNatsPatience.count());
    if (status == NATS_OK) return {};
    const Error failure{Errc::kUnavailable, natsReason(status)};
    requests_.reset();
    return failure.during("subscribe at the private broker");
}

Status SyncResponder::answer(std::chrono::milliseconds wait)
{
    FS_TRY_STATUS(connect());
    // One sync covers all messages that were acknowledged before any of its requests.
    std::map<std::string, std::vector<std::string>> replySubjects;
    for (std::size_t i = 0; i < kSyncRequestsMax; ++i) {
        NatsMessage request;
        const natsStatus status =
            natsSubscription_NextMsg(Into(request), requests_.get(), i == 0 ? wait.count() : 0);
        if (status != NATS_OK) break;
        if (const char* const reply = natsMsg_GetReply(request.get()))
            replySubjects[std::string(jetstream::payloadOf(request))].emplace_back(reply);
    }
    natsConnection* const connection = client_.connection.get();
    for (const auto& [stream, subjects] : replySubjects) {
        const Status synced = syncFilesOf(stream);
        const std::string reply = synced.ok() ? jetstream::kSynced : synced.error().message;
        for (const std::string& subject : subjects)
            natsConnection_PublishString(connection, subject.c_str(), reply.c_str());
    }
    // The library would otherwise hold the replies back for a millisecond.
    if (!replySubjects.empty()) natsConnection_FlushTimeout(connection, kNatsPatience.count());
    return {};
}

Status SyncResponder::syncFilesOf(const std::string& stream)
{
    if (stream.empty() || stream.find_first_of("./") != std::string::npos)
        return Error{Errc::kInvalid, "the name of the stream is invalid"};
    if (streams_.size() >= kSyncedStreamsMax) streams_.clear();
    return streams_.try_emplace(stream, store_, stream).first->second.sync();
}

}  // namespace foreshard
