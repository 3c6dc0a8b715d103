#pragma once
// The Network of env/real: ZeroMQ within the process (inproc) and between processes (ipc, tcp).
// One object per process, as ZeroMQ wants one context per process. Any thread may call.
//
// Within the process every opened name has its own inproc pipe of at most 100000 messages, and at
// most as many, and 256 MiB, wait on its strand; what is above is dropped. Between processes a
// message is one part of at most 64 MiB; bigger ones are dropped. The peer does not learn the
// sender's name: the listening side calls it "peer:<hex>", the dialing side calls the other one as
// it chose. A peer that dials again gets a new "peer:" name. ipc sockets are open to their owner
// only. With keys all tcp is encrypted, both sides prove who they are, and a peer's name has its
// key (provenKey()); without them tcp is for this machine alone.
//
// Stop the strands before the destructor; it ends the receiver thread, closes the sockets, removes
// the ipc files and ends the context. Errors of ZeroMQ never leave as exceptions.
#include "engine/common/env/env.h"
#include "engine/common/model/peer_key.h"

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace foreshard {

// What whoever comes in at one endpoint may fill; what is above is dropped, and a message that is
// too long ends the connection.
struct PeerBounds {
    std::uint64_t messageBytesMax = 64U << 20U;
    int messagesMax = 10'000;                       // that ZeroMQ keeps for each peer, one way
    std::uint64_t waitingBytesOfOne = 128U << 20U;  // for their handler
    std::uint64_t waitingBytesOfAll = 256U << 20U;
    std::vector<PeerRole> roles = {PeerRole::kControl};  // that are let in, with keys
};

struct KeyRefusal {
    std::string text;
    std::string unlistedKey = {};  // set if the only fault is that the allow-list lacks this key
};

struct WireSecurity {
    std::string keys = {};  // a KeyFolder, read when tcp is used; empty: none
    bool insecure = false;  // without keys, tcp of the loopback may be listened at
    // Who was turned away, and why: every 10 s at most for each listed key, and for all the others
    // together. Called on the network's thread; may be empty.
    std::function<void(const KeyRefusal&)> refused = {};
    std::string insecureEndpoint = {};  // the same as `insecure`, for this endpoint only
};

// REQUIRES: checkEndpoint() accepts it.
bool isLoopbackTcp(const std::string& endpoint);

class ZmqNetwork final : public Network {
public:
    ZmqNetwork() : ZmqNetwork(WireSecurity{}) {}
    explicit ZmqNetwork(WireSecurity security);
    ~ZmqNetwork() override;
    ZmqNetwork(const ZmqNetwork&) = delete;
    ZmqNetwork& operator=(const ZmqNetwork&) = delete;

    // kBusy when the name is open already. A name may be opened again after close().
    Status open(const std::string& name, Strand& strand, Handler handler) override;
    void close(const std::string& name) override;
    // To an opened name, a dialed name, or a "peer:<hex>" heard from.
    void send(const std::string& from, const std::string& to, SharedBytes message) override;

    // Takes peers at "ipc://path", "tcp://address:port" (in digits, "localhost" or "*") or
    // "inproc://name".
    // What they send goes to the opened name `deliverTo`, from "peer:<hex>". An ipc file nobody
    // answers at is replaced; kBusy when somebody does or the port is taken.
    Status listen(const std::string& endpoint, const std::string& deliverTo,
                  const PeerBounds& bounds = {});
    // Messages to the name `as` go to whoever listens at `endpoint`; what comes back goes to
    // `deliverTo`, from `as`. Waits up to 250 ms for the peer, so that a first message is not
    // lost, and is ok without it: it is tried again every 50 ms to 1 s for ever. Messages sent
    // while there is no connection are dropped. With keys, the peer must have one of `role`
    // (kEdge counts as kControl), and one that is refused or silent is waited for 100 ms at most.
    //
    // `endpoint` may be a list (model/endpoint_list.h). All are connected, and the wait is for any.
    // A message goes to one of them: to the next when that has no connection, or has left messages
    // unanswered for a second. What comes back is from "`as` ENDPOINT", and what is sent to that
    // name goes to this endpoint alone.
    Status dial(const std::string& endpoint, const std::string& as, const std::string& deliverTo,
                PeerRole role = PeerRole::kControl);

private:
    class Impl;
    std::unique_ptr<Impl> impl_;       // empty when ZeroMQ could not start; then
    std::optional<Error> startError_;  // each call that can fail returns this
};

}  // namespace foreshard
