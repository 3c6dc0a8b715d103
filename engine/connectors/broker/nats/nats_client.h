#pragma once
// A connection to NATS with the user's settings, and owners for the objects of libnats. Any thread.
#include "engine/common/base/time.h"
#include "engine/connectors/broker/broker_address.h"
#include "engine/connectors/broker/handle.h"

#include <nats/nats.h>
#include <string>

namespace foreshard {

using NatsOptions = Handle<natsOptions, natsOptions_Destroy>;
using NatsConnection = Handle<natsConnection, natsConnection_Destroy>;
using NatsSubscription = Handle<natsSubscription, natsSubscription_Destroy>;
using NatsMessage = Handle<natsMsg, natsMsg_Destroy>;
using JetStream = Handle<jsCtx, jsCtx_Destroy>;
using JetStreamInfo = Handle<jsStreamInfo, jsStreamInfo_Destroy>;
using JetStreamConsumerInfo = Handle<jsConsumerInfo, jsConsumerInfo_Destroy>;
using JetStreamAck = Handle<jsPubAck, jsPubAck_Destroy>;

// How long one connect, write or request may take.
inline constexpr std::chrono::milliseconds kNatsPatience = 2s;

// Time for a new stream leader to apply what its predecessor acknowledged. Older servers answer
// requests before they have done so.
inline constexpr std::chrono::milliseconds kNatsLeaderCatchUp = 1s;

struct NatsClient {
    NatsConnection connection;
    JetStream jetStream;
};

// How long to wait for a stream's answer. One that elects a leader drops questions, and the end of
// that is to be seen soon: so for as long as an election takes after a first failure, briefly. Then
// a slow server gets kNatsPatience again. One thread at a time.
class ElectionWatch {
public:
    void failed();
    // For one request that may be repeated; valid until the next call.
    jsOptions* options();

private:
    std::chrono::steady_clock::time_point first_;  // of a row of failures
    std::chrono::steady_clock::time_point last_;
    jsOptions options_{};
};

// Of the settings auth.user, auth.password, auth.token, auth.creds (a file), auth.nkey with
// auth.seed (a file), tls.required, tls.ca, tls.cert with tls.key (files) and tls.name. A private
// broker has tls.pinned (its certificate in hex) and sync.files. Waits for nothing. kInvalid: a
// setting. REQUIRES: `address` is from withSettingsFile().
Result<NatsOptions> natsOptionsFor(const BrokerAddress& address);

// Blocks about kNatsPatience for each server. A connection that is lost stays closed, with nothing
// kept to be sent later: the caller makes a new one, and so knows when to look at the stream again.
// kUnavailable: worth another try; kInvalid: a setting, the login or the certificate.
Result<NatsClient> connectNats(const BrokerAddress& address);

// Like js_GetStreamInfo(), but fails while the stream has no leader. Any replica answers then,
// however far behind it is. natsReason() explains the status.
natsStatus leaderStreamInfo(JetStreamInfo& info, jsCtx* context, const std::string& stream,
                            jsOptions* options = nullptr, jsErrCode* code = nullptr);

// Why the last call of this thread has failed with `status`, escaped.
std::string natsReason(natsStatus status);
// A request without permission gets no reply; the server only complains to the connection. Returns
// its last such complaint, escaped, or an empty string.
std::string permissionComplaint(const NatsClient& client);
// Adds that complaint to a timeout.
std::string natsReason(natsStatus status, const NatsClient& client);

}  // namespace foreshard
