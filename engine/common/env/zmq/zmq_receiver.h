#pragma once
// The thread that owns the listening and the dialing sockets of a ZmqNetwork. Internal to
// ZmqNetwork; the constructor throws zmq::error_t.
#include "engine/common/env/env.h"
#include "engine/common/env/zmq/curve_guard.h"
#include "engine/common/env/zmq/door_tally.h"
#include "engine/common/env/zmq/zmq_mailbox.h"
#include "engine/common/env/zmq/zmq_network.h"
#include "engine/common/model/endpoint_list.h"

#include <zmq.hpp>

#include <atomic>
#include <chrono>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

namespace foreshard {

inline constexpr char kPeerPrefix[] = "peer:";

// Turns a ZeroMQ error into ours: "what endpoint: cause: next step".
Error zmqError(const zmq::error_t& error, const std::string& what, const std::string& endpoint);

// Limits that every socket between processes gets.
void setPeerLimits(zmq::socket_t& socket, const PeerBounds& bounds);

// The bytes that came in at one endpoint and whose handlers have not begun. Any thread.
class PeerQueue {
public:
    explicit PeerQueue(const PeerBounds& bounds) : bounds_(bounds) {}
    // False: no room for it, drop it. Else give() it back in time.
    bool take(const std::string& peer, std::uint64_t bytes);
    void give(const std::string& peer, std::uint64_t bytes);
    bool empty();

private:
    const PeerBounds bounds_;
    std::mutex mutex_;  // guards the two below
    std::map<std::string, std::uint64_t> ofPeer_;
    std::uint64_t ofAll_ = 0;
};

class ZmqReceiver {
public:
    // Finds the mailbox of an opened name, or nothing. Called on the receiver thread.
    using Lookup = std::function<std::shared_ptr<ZmqMailbox>(const std::string& name)>;

    struct KeyedDoor {
        std::string deliverTo;
        PeerBounds bounds;
        std::shared_ptr<PeerQueue> queue;
        std::shared_ptr<CurveGuard> guard;
    };
    struct Dealer {
        zmq::socket_t socket;
        std::string endpoint;  // that it is connected to
        std::shared_ptr<CurveGuard> guard = nullptr;
        std::shared_ptr<DoorTally> tally = nullptr;
        std::string name = {};  // of this one alone
    };

    ZmqReceiver(zmq::context_t& context, Lookup lookup);
    ~ZmqReceiver();
    ZmqReceiver(const ZmqReceiver&) = delete;
    ZmqReceiver& operator=(const ZmqReceiver&) = delete;

    // Any thread. Those with a Status wait for the receiver thread.
    Status addRouter(const std::string& endpoint, const std::string& deliverTo,
                     const PeerBounds& bounds);
    // A socket for one connection, at the abstract local socket `inner`. The peers of a router
    // would choose their own names, and so could take each other's.
    Status addSeat(const KeyedDoor& door, const std::string& inner,
                   std::shared_ptr<DoorTally> tally);
    void removeSeat(const std::string& inner);
    // Of several, one at a time gets what is sent to `as`.
    Status addDealers(std::vector<Dealer> dealers, const std::string& as,
                      const std::string& deliverTo);
    // Sends to a "peer:" or a dialed name; drops when 10000 or 256 MiB are already under
    // way to this thread.
    void forward(const std::string& to, SharedBytes message);

private:
    enum class Kind : std::uint8_t {
        kSeat,
        kRouter,
        kDealer,
        kZap  // where ZeroMQ asks whether a key is let in
    };
    // A socket and what happens to its messages; receiver thread only.
    struct Port {
        Kind kind;
        std::string name;  // endpoint of a router or seat, name of a dealer
        std::string deliverTo;
        zmq::socket_t socket;
        std::shared_ptr<PeerQueue> queue = nullptr;  // of a router or seat
        std::shared_ptr<CurveGuard> guard = nullptr;
        std::shared_ptr<DoorTally> tally = nullptr;  // with a guard
        std::string dialed = {};                     // endpoint of a dealer
        EndpointChoice* list = nullptr;              // that a dealer belongs to,
        std::size_t place = 0;                       // and where
        std::chrono::steady_clock::time_point sent = std::chrono::steady_clock::now();
        bool admitted = false;  // a seat has no message before its key is
    };
    using Work = std::function<void()>;

    bool postWork(Work work);
    Status runOnThread(std::function<Status()> work);
    void run();
    void runWork();
    void drain(Port& port);
    bool receiveOne(Port& port);
    bool answerZap(zmq::socket_t& socket);
    // False: it was not taken.
    static bool sendToDialed(Port& port, const Bytes& message);
    void sendToList(EndpointChoice& list, const Bytes& message);
    void forwardNow(const std::string& to, const Bytes& message);
    void deliverToName(const std::string& name, std::string from, Bytes message);
    void deliverFromPeer(const Port& port, const Bytes& identity, zmq::message_t& body);
    // After a burst from outside the memory of its messages goes back to the system.
    void giveMemoryBack();

    zmq::context_t& context_;
    const Lookup lookup_;

    std::mutex workMutex_;  // guards the three below
    std::deque<Work> work_;
    bool wakeSent_ = false;
    zmq::socket_t wakeSender_;
    std::atomic<std::uint32_t> forwarding_{0};
    std::atomic<std::uint64_t> forwardingBytes_{0};

    // Receiver thread only.
    zmq::socket_t wakeReceiver_;
    std::map<std::string, EndpointChoice> lists_;  // by their dialed names
    std::vector<Port> ports_;
    bool portsChanged_ = true;
    bool running_ = true;
    std::chrono::steady_clock::time_point lastTrim_;
    std::uint64_t burstBytes_ = 0;  // came in since memory was given back

    std::thread thread_;
};

}  // namespace foreshard
