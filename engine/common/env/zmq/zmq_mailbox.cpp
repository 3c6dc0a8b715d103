#include "engine/common/env/zmq/zmq_mailbox.h"

#include <utility>

namespace foreshard {
namespace {

// Messages in one task, so that the strand's other work has its turn.
constexpr std::uint32_t kDrainMax = 64;

template <class T>
void destroy(void* data, void* /*hint*/)
{
    const std::unique_ptr<T> owner(static_cast<T*>(data));
}

}  // namespace

ZmqMailbox::ZmqMailbox(zmq::context_t& context, const std::string& address, Strand& strand,
                       Network::Handler handler)
    : strand_(strand),
      handler_(std::make_shared<Network::Handler>(std::move(handler))),
      receiver_(context, zmq::socket_type::pull),
      sender_(context, zmq::socket_type::push)
{
    // The limits are waiting_ and waitingBytes_.
    receiver_.set(zmq::sockopt::rcvhwm, 0);
    receiver_.bind(address);
    sender_.set(zmq::sockopt::linger, 0);
    sender_.set(zmq::sockopt::sndhwm, 0);
    sender_.connect(address);
}

void ZmqMailbox::send(std::string from, SharedBytes message, std::shared_ptr<void> held)
{
    Parcel parcel{std::move(from), std::move(message), std::move(held)};
    const std::uint64_t size = parcel.message.size();
    const std::lock_guard lock(mutex_);
    const bool tooMuch = waitingBytes_ > 0 && waitingBytes_ + size > kBytesMax;
    if (closed_ || tooMuch || waiting_ >= kMessagesMax || (open_ == nullptr && !openBag())) return;
    ++waiting_;
    waitingBytes_ += size;
    open_->push_back(std::move(parcel));
    if (!std::exchange(drains_, true)) drainSoon();
}

void ZmqMailbox::close()
{
    handler_.reset();
    const std::lock_guard lock(mutex_);
    closed_ = true;
}

bool ZmqMailbox::openBag()
{
    try {
        auto bag = std::make_unique<Bag>();
        zmq::message_t carrier(bag.get(), sizeof(Bag), destroy<Bag>, nullptr);
        Bag* const opened = bag.release();  // the carrier has it now
        if (!sender_.send(carrier, zmq::send_flags::dontwait)) return false;
        open_ = opened;
        return true;
    } catch (const zmq::error_t&) {
        return false;  // the same to the sender as a message lost on the way
    }
}

void ZmqMailbox::drainSoon()
{
    strand_.post([mailbox = weak_from_this()] {
        // Holds the mailbox during the calls, in which its name may be closed.
        if (const auto here = mailbox.lock()) here->drain();
    });
}

void ZmqMailbox::takeBag()
{
    zmq::message_t carrier;
    try {
        if (!receiver_.recv(carrier, zmq::recv_flags::dontwait)) return;
    } catch (const zmq::error_t&) {
        return;  // interrupted: drain() comes again
    }
    const std::lock_guard lock(mutex_);
    auto* const bag = static_cast<Bag*>(carrier.data());
    if (open_ == bag) open_ = nullptr;
    hand_.swap(*bag);
}

void ZmqMailbox::drain()
{
    if (hand_.empty()) takeBag();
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
