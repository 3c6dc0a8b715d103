#pragma once
// Creates the engine's own JetStream streams, and parses the server's replies. Any thread.
#include "engine/common/base/bytes.h"
#include "engine/connectors/broker/nats/nats_client.h"
#include "engine/connectors/broker/stream_settings.h"

#include <optional>

namespace foreshard::jetstream {

struct StreamSpec {
    std::string name;
    std::string subjects;
    std::int64_t keepNewest = -1;     // -1: all; a full stream then refuses new messages
    std::int64_t keepPerSubject = 0;  // 0: all
    bool allowDirect = false;
    StreamSettings settings = {};
};

// As leaderStreamInfo(), but creates a missing stream: in files, and by default with three
// replicas, or with one if the server is not clustered.
natsStatus ensureStream(JetStreamInfo& info, jsCtx* context, const StreamSpec& spec,
                        ElectionWatch& elections, jsErrCode* refusal = nullptr);
// For a failure of ensureStream() on this thread. kUnavailable, because an operator can lift any
// limit; the reason is kBrokerRefused unless waiting may be enough.
Error creationError(const BrokerAddress& address, const std::string& stream, natsStatus status,
                    jsErrCode code);

// Blocks. A missing stream is no error.
Status deleteStream(const NatsClient& client, const std::string& stream);

// nats-server acknowledges a message before it is on disk. The machine of a private broker syncs
// the stream's files on request (engine/server/services/FORMAT.md).
inline constexpr const char* kSyncSubject = "_FORESHARD.sync";
inline constexpr const char* kSynced = "ok";
bool syncsOnRequest(const BrokerAddress& address);
// Blocks until all acknowledged messages are on disk. Does nothing unless syncsOnRequest(). The
// error has only the cause.
Status syncStream(natsConnection* connection, const BrokerAddress& address,
                  const std::string& stream);

// The newest message on the subject. `message` stays null if there is none, or no such stream.
natsStatus lastMessage(NatsMessage& message, jsCtx* context, const std::string& stream,
                       const std::string& subject);

// The account's limits and usage for streams with so many replicas; 0: no limit.
struct AccountLimits {
    std::uint64_t bytesMax = 0;  // both sizes are divided by the replicas
    std::uint64_t bytes = 0;
    std::uint64_t streamsMax = 0;
    std::uint64_t streams = 0;
};
// Nothing: no answer, for example without the permission for $JS.API.INFO.
std::optional<AccountLimits> askAccount(natsConnection* connection, std::int64_t replicas);

// A null message stands for a missing reply in all of these.
BytesView payloadOf(const NatsMessage& message);
// The JSON string or number at a dotted path; empty if there is none.
std::string memberOf(const NatsMessage& reply, const std::string& path);
// The sequence of the published message; 0 if the reply is not an acknowledgement.
std::uint64_t acknowledgedSequence(const NatsMessage& reply);
// Whether a message was refused because the stream, account or server has no space.
bool isFull(const NatsMessage& reply);
// Why the request failed, escaped.
std::string refusalOf(const NatsMessage& reply);

// 0 if `text` does not begin with a number.
std::uint64_t leadingNumber(std::string_view text);

}  // namespace foreshard::jetstream
