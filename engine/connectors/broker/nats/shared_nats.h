#pragma once
// One NATS connection for many threads, which is replaced when it stops working. Any thread.
#include "engine/connectors/broker/nats/nats_client.h"

#include <atomic>
#include <mutex>
#include <optional>
#include <vector>

namespace foreshard {

class NatsLink {
public:
    using Clock = std::chrono::steady_clock;

    explicit NatsLink(NatsClient client) : client_(std::move(client)) {}
    ~NatsLink() { natsConnection_Close(connection()); }

    natsConnection* connection() const { return client_.connection.get(); }
    jsCtx* jetStream() const { return client_.jetStream.get(); }
    const NatsClient& client() const { return client_; }

    // The outcome of a request to a stream's leader. One stream without a leader is no reason to
    // reconnect, but if no request succeeds, the server may be cut off from its cluster.
    void succeeded() { succeededAt_ = Clock::now(); }
    void failed();
    bool isUsable() const { return !abandoned_ && !natsConnection_IsClosed(connection()); }
    // Replaces the subscription's destructor, because libnats 3.4 may still be delivering to it.
    void unsubscribe(NatsSubscription subscription);

private:
    NatsClient client_;
    std::atomic<Clock::time_point> succeededAt_{Clock::now()};
    std::atomic<bool> abandoned_{false};
    std::mutex mutex_;  // guards ended_
    std::vector<NatsSubscription> ended_;
};

// A synchronous subscription on a link that outlives it. One thread at a time.
class NatsMailbox {
public:
    explicit NatsMailbox(NatsLink& link) : link_(link) {}
    NatsMailbox(const NatsMailbox&) = delete;
    NatsMailbox& operator=(const NatsMailbox&) = delete;
    ~NatsMailbox() { link_.unsubscribe(std::move(subscription_)); }

    natsStatus subscribe(const std::string& subject);
    // Subscribes to all reply subjects of this mailbox.
    natsStatus subscribeToReplies();
    std::string replySubject(std::uint64_t request) const;
    // The request whose reply subject `message` has.
    std::optional<std::uint64_t> requestOf(const NatsMessage& message) const;
    natsStatus next(NatsMessage& message, Nanos wait);

private:
    NatsLink& link_;
    NatsSubscription subscription_;
    std::string replyPrefix_;
};

class SharedNats {
public:
    explicit SharedNats(BrokerAddress address) : address_(std::move(address)) {}

    // Connects if necessary, with the errors of connectNats(). Call it before each operation: a
    // link is closed some seconds after it was replaced.
    Result<std::shared_ptr<NatsLink>> link();
    const BrokerAddress& address() const { return address_; }

private:
    const BrokerAddress address_;
    std::mutex mutex_;  // guards the members below
    std::shared_ptr<NatsLink> link_;
    std::vector<std::pair<std::weak_ptr<NatsLink>, NatsLink::Clock::time_point>> replaced_;
    std::optional<Error> failure_;
    NatsLink::Clock::time_point failedAt_;
};

}  // namespace foreshard
