#pragma once
// An opened name of a ZmqNetwork: the inproc pipe that leads to it, and its handler on a strand.
// The strand itself takes the messages out of the pipe, so that no other thread has to wake for
// them. What goes through the pipe is a bag of messages where they lie: until the strand takes it,
// it is filled on, and a hundred messages cost one signal.
#include "engine/common/env/env.h"

#include <zmq.hpp>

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

    // Throws zmq::error_t.
    ZmqMailbox(zmq::context_t& context, const std::string& address, Strand& strand,
               Network::Handler handler);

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

    // False: the pipe takes nothing. REQUIRES: mutex_ is held.
    bool openBag();
    void drain();
    // REQUIRES: mutex_ is held, so that close() waits for it.
    void drainSoon();
    // The next bag of the pipe is in hand_.
    void takeBag();

    Strand& strand_;
    std::shared_ptr<Network::Handler> handler_;  // on the strand only
    zmq::socket_t receiver_;                     // on the strand only
    Bag hand_;                                   // on the strand only: taken, and not handled yet
    std::mutex mutex_;                           // guards the rest
    zmq::socket_t sender_;
    Bag* open_ = nullptr;  // the newest one in the pipe, which owns it
    std::uint32_t waiting_ = 0;
    std::uint64_t waitingBytes_ = 0;
    bool drains_ = false;  // a drain() is posted or at work
    bool closed_ = false;
};

}  // namespace foreshard
