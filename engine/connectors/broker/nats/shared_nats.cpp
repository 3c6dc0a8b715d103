#include "engine/connectors/broker/nats/shared_nats.h"

#include "engine/connectors/broker/nats/jetstream_api.h"

#include <algorithm>
#include <utility>

namespace foreshard {
namespace {

constexpr Nanos kLinkSilenceMax = 500ms;
constexpr Nanos kReplacedLinkLife = 2 * kNatsPatience;
constexpr std::size_t kEndedSubscriptionsMax = 64;

}  // namespace

void NatsLink::failed()
{
    if (Clock::now() - succeededAt_.load() > kLinkSilenceMax) abandoned_ = true;
}

void NatsLink::unsubscribe(NatsSubscription subscription)
{
    if (!subscription) return;
    int unread = 0;
    natsSubscription_GetPending(subscription.get(), &unread, nullptr);
    natsSubscription_Unsubscribe(subscription.get());
    const std::lock_guard lock(mutex_);
    ended_.push_back(std::move(subscription));
    if (!isUsable() || (unread == 0 && ended_.size() < kEndedSubscriptionsMax)) return;
    // The reading thread has left these subscriptions once it has read the answer to a ping.
    if (natsConnection_FlushTimeout(connection(), kNatsPatience.count()) == NATS_OK)
        ended_.clear();
    else
        abandoned_ = true;
}

natsStatus NatsMailbox::subscribe(const std::string& subject)
{
    FS_CHECK(!subscription_);
    return natsConnection_SubscribeSync(Into(subscription_), link_.connection(), subject.c_str());
}

natsStatus NatsMailbox::subscribeToReplies()
{
    Handle<natsInbox, natsInbox_Destroy> inbox;
    const natsStatus status = natsInbox_Create(Into(inbox));
    if (status != NATS_OK) return status;
    replyPrefix_ = std::string(inbox.get()) + '.';
    return subscribe(replyPrefix_ + '*');
}

std::string NatsMailbox::replySubject(std::uint64_t request) const
{
    return replyPrefix_ + std::to_string(request);
}

std::optional<std::uint64_t> NatsMailbox::requestOf(const NatsMessage& message) const
{
    const std::string_view subject = natsMsg_GetSubject(message.get());
    if (!subject.starts_with(replyPrefix_)) return std::nullopt;
    return jetstream::leadingNumber(subject.substr(replyPrefix_.size()));
}

natsStatus NatsMailbox::next(NatsMessage& message, Nanos wait)
{
    const auto waitMs = std::chrono::ceil<std::chrono::milliseconds>(std::max(wait, Nanos{0}));
    return natsSubscription_NextMsg(Into(message), subscription_.get(), waitMs.count());
}

Result<std::shared_ptr<NatsLink>> SharedNats::link()
{
    const auto askedAt = NatsLink::Clock::now();
    const std::lock_guard lock(mutex_);
    // An idle user would keep a replaced link open for ever.
    while (!replaced_.empty() && askedAt - replaced_.front().second > kReplacedLinkLife) {
        if (const auto old = replaced_.front().first.lock())
            natsConnection_Close(old->connection());
        replaced_.erase(replaced_.begin());
    }
    if (link_ && link_->isUsable()) return link_;
    if (link_) replaced_.emplace_back(std::exchange(link_, nullptr), askedAt);
    // Threads that have waited for a failed attempt do not each repeat it.
    if (failure_ && failedAt_ > askedAt) return *failure_;
    Result<NatsClient> client = connectNats(address_);
    if (!client.ok()) {
        failure_ = client.error();
        failedAt_ = NatsLink::Clock::now();
        return client.error();
    }
    link_ = std::make_shared<NatsLink>(std::move(*client));
    return link_;
}

}  // namespace foreshard
