#pragma once
// An opened name of a ZmqNetwork: a queue of messages, and their handler on a strand. The strand
// itself empties the queue, so a hundred messages cost one wake-up and no other system call.
#include "engine/common/env/env.h"

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <string>

namespace foreshard {

class ZmqMailbox : public std::enable_shared_from_this<ZmqMailbox> {
public:
    static constexpr std::uint32_t kMessagesMax = 100'000;
    static constexpr std::uint64_t kBytesMax = 256U << 20U;

    ZmqMailbox(Strand& strand, Network::Handler handler);

    // Any thread. When too much waits, the message is dropped; it is always taken when no other
    // waits: otherwise a very long one could never come. `held` is let go once the message is no
    // more, be it dropped or behind its handler; on any thread. It may be empty.
    void send(std::string from, SharedBytes message, std::shared_ptr<void> held = {});
    // No handler is called any more, and the strand is not used any more: it may go. On the strand,
    // or when it does not run.
    void close();

private:
    struct Parcel {
        std::string from;
        SharedBytes message;
        std::shared_ptr<void> held;
    };
    using Bag = std::deque<Parcel>;

    void drain();
    // REQUIRES: mutex_ is held, so that close() waits for it.
    void drainSoon();

    Strand& strand_;
    std::shared_ptr<Network::Handler> handler_;  // on the strand only
    Bag hand_;                                   // on the strand only: taken, and not handled yet
    std::mutex mutex_;                           // guards the rest
    Bag queued_;
    std::uint32_t waiting_ = 0;
    std::uint64_t waitingBytes_ = 0;
    bool drains_ = false;  // a drain() is posted or at work
    bool closed_ = false;
};

}  // namespace foreshard
