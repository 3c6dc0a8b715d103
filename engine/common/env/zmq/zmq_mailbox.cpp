#include "engine/common/env/zmq/zmq_mailbox.h"

#include <utility>

namespace foreshard {
namespace {

// Messages in one task, so that the strand's other work has its turn.
constexpr std::uint32_t kDrainMax = 64;

}  // namespace

ZmqMailbox::ZmqMailbox(Strand& strand, Network::Handler handler)
    : strand_(strand), handler_(std::make_shared<Network::Handler>(std::move(handler)))
{
}

void ZmqMailbox::send(std::string from, SharedBytes message, std::shared_ptr<void> held)
{
    Parcel parcel{std::move(from), std::move(message), std::move(held)};
    const std::uint64_t size = parcel.message.size();
    const std::lock_guard lock(mutex_);
    const bool tooMuch = waitingBytes_ > 0 && waitingBytes_ + size > kBytesMax;
    if (closed_ || tooMuch || waiting_ >= kMessagesMax) return;
    ++waiting_;
    waitingBytes_ += size;
    queued_.push_back(std::move(parcel));
    if (!std::exchange(drains_, true)) drainSoon();
}

void ZmqMailbox::close()
{
    handler_.reset();
    const std::lock_guard lock(mutex_);
    closed_ = true;
}

void ZmqMailbox::drainSoon()
{
    strand_.post([mailbox = weak_from_this()] {
        // Holds the mailbox during the calls, in which its name may be closed.
        if (const auto here = mailbox.lock()) here->drain();
    });
}

void ZmqMailbox::drain()
{
    if (hand_.empty()) {
        const std::lock_guard lock(mutex_);
        hand_.swap(queued_);
    }
    std::uint32_t handled = 0;
    std::uint64_t bytes = 0;
    for (; handled < kDrainMax && !hand_.empty(); ++handled) {
        Parcel parcel = std::move(hand_.front());
        hand_.pop_front();
        bytes += parcel.message.size();
        const std::shared_ptr<Network::Handler> handler = handler_;
        if (handler) (*handler)(parcel.from, std::move(parcel.message));
    }
    const std::lock_guard lock(mutex_);
    waiting_ -= handled;
    waitingBytes_ -= bytes;
    drains_ = waiting_ > 0;
    if (drains_ && !closed_) drainSoon();
}

}  // namespace foreshard
