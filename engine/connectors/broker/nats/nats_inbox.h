#pragma once
// NatsInbox is a subject of one's own, and all that arrives there. A synchronous subscription would
// drop a stored message that looks like the server's "no responders". Used on one thread, filled
// by one of the library; the connection outlives it.
#include "engine/connectors/broker/nats/nats_client.h"

#include <memory>
#include <string>
#include <vector>

namespace foreshard {

class NatsInbox {
public:
    explicit NatsInbox(natsConnection* connection);
    NatsInbox(const NatsInbox&) = delete;
    NatsInbox& operator=(const NatsInbox&) = delete;
    // Waits kNatsPatience for the server at most, and closes the connection if that is silent.
    ~NatsInbox();

    natsStatus subscribe();
    // Empty until it has subscribed.
    const std::string& subject() const { return subject_; }
    // While on, messages are delivered in batches, up to 2 ms late. That saves a thread switch for
    // every few messages.
    void gather(bool on);
    bool isEmpty() const;
    // All that is there; waits for the first.
    std::vector<NatsMessage> take(Nanos patience);

private:
    struct Arrivals;
    using Share = std::shared_ptr<Arrivals>;

    natsConnection* connection_;
    Share arrivals_;
    std::string subject_;
    NatsSubscription subscription_;
};

}  // namespace foreshard
