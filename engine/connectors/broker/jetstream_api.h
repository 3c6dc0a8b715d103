#pragma once
// Creates the engine's own JetStream streams, and parses the server's replies. Any thread.
#include "engine/common/base/bytes.h"
#include "engine/connectors/broker/nats_client.h"

namespace foreshard::jetstream {

struct StreamSpec {
    std::string name;
    std::string subjects;
    std::int64_t keepNewest = -1;     // -1: all; a full stream then refuses new messages
    std::int64_t keepPerSubject = 0;  // 0: all
    bool allowDirect = false;
};

// As leaderStreamInfo(), but creates a missing stream: in files, with three replicas, or with one
// if the server is not clustered.
natsStatus ensureStream(JetStreamInfo& info, jsCtx* context, const StreamSpec& spec,
                        ElectionWatch& elections);

// A null message stands for a missing reply in all of these.
BytesView payloadOf(const NatsMessage& message);
// The JSON string or number at a dotted path; empty if there is none.
std::string memberOf(const NatsMessage& reply, const std::string& path);
// The sequence of the published message; 0 if the reply is not an acknowledgement.
std::uint64_t acknowledgedSequence(const NatsMessage& reply);
// Why the request failed, escaped.
std::string refusalOf(const NatsMessage& reply);

// 0 if `text` does not begin with a number.
std::uint64_t leadingNumber(std::string_view text);

}  // namespace foreshard::jetstream
