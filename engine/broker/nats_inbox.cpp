#include "engine/broker/nats_inbox.h"

#include <condition_variable>
#include <mutex>
#include <utility>

namespace foreshard {

struct NatsInbox::Arrivals {
    std::mutex mutex;  // guards the messages
    std::condition_variable changed;
    std::vector<NatsMessage> messages;
    Share ofLibrary;  // itself, for as long as the library may call
};

NatsInbox::NatsInbox(natsConnection* connection)
    : connection_(connection), arrivals_(std::make_shared<Arrivals>())
{
}

// The reading thread of libnats 3.4 does not keep alive the subscription that it delivers to. It
// is done with this one when it has read the answer to a later ping, or was joined.
NatsInbox::~NatsInbox()
{
    if (!subscription_) return;
    natsSubscription_Unsubscribe(subscription_.get());
    if (natsConnection_FlushTimeout(connection_, kNatsPatience.count()) != NATS_OK)
        natsConnection_Close(connection_);
}

natsStatus NatsInbox::subscribe()
{
    const auto onMessage = [](natsConnection*, natsSubscription*, natsMsg* message, void* closure) {
        auto& arrivals = *static_cast<Arrivals*>(closure);
        const std::lock_guard lock(arrivals.mutex);
        arrivals.messages.emplace_back(message);
        arrivals.changed.notify_one();
    };
    const auto onComplete = [](void* closure) {
        const Share last = std::move(static_cast<Arrivals*>(closure)->ofLibrary);
    };
    Handle<natsInbox, natsInbox_Destroy> name;
    natsStatus status = natsInbox_Create(Into(name));
    if (status == NATS_OK)
        status = natsConnection_Subscribe(Into(subscription_), connection_, name.get(), onMessage,
                                          arrivals_.get());
    if (status != NATS_OK) return status;
    arrivals_->ofLibrary = arrivals_;
    status = natsSubscription_SetOnCompleteCB(subscription_.get(), onComplete, arrivals_.get());
    if (status == NATS_OK)
        subject_ = name.get();
    else
        arrivals_->ofLibrary.reset();  // it is closed, and nobody knew the subject
    return status;
}

bool NatsInbox::isEmpty() const
{
    const std::lock_guard lock(arrivals_->mutex);
    return arrivals_->messages.empty();
}

std::vector<NatsMessage> NatsInbox::take(Nanos patience)
{
    std::unique_lock lock(arrivals_->mutex);
    arrivals_->changed.wait_for(lock, patience, [this] { return !arrivals_->messages.empty(); });
    return std::exchange(arrivals_->messages, {});
}

}  // namespace foreshard
