#include "engine/connectors/broker/nats/nats_inbox.h"

#include <atomic>
#include <condition_variable>
#include <mutex>
#include <thread>
#include <utility>
#include <algorithm>

namespace foreshard {

struct NatsInbox::Arrivals {
    std::mutex mutex;  // guards the messages
    std::condition_variable changed;
    std::vector<NatsMessage> messages;
    Share ofLibrary;  // itself, for as long as the library may call
    std::atomic<bool> gathers{false};
    // Only the library's thread uses these two.
    std::vector<NatsMessage> burst;
    int queued = 0;  // in the library, as far as is known

    // The messages that the library has queued are passed on together, with one lock.
    void add(natsSubscription* from, natsMsg* message)
    {
        burst.emplace_back(message);
        if (queued > 0 && --queued > 0) return;
        {
            const std::lock_guard lock(mutex);
            std::ranges::move(burst, std::back_inserter(messages));
        }
        burst.clear();
        const bool pauses =
            gathers && natsSubscription_GetPending(from, &queued, nullptr) == NATS_OK;
        if (queued > 0) return;
        changed.notify_one();
        if (pauses) std::this_thread::sleep_for(2ms);
    }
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
    const auto onMessage = [](natsConnection*, natsSubscription* from, natsMsg* message, void* to) {
        static_cast<Arrivals*>(to)->add(from, message);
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

void NatsInbox::gather(bool on) { arrivals_->gathers = on; }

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
