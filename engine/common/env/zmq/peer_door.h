#pragma once
// PeerDoor takes the connections of outside peers in ZeroMQ's place and passes on what ZmtpCheck
// lets through, to a ZeroMQ socket that nobody else can reach. ZeroMQ itself ends the process when
// connections use up the file descriptors, and bounds no message of many parts.
//
// Bounded: connectionsMax() at a time, further ones are closed at once; kBufferBytes each way for
// each of them. A peer that is not read from waits; one that reads nothing is ended by ZeroMQ's
// heartbeat. One thread for all.
//
// With CURVE anybody may come, so nobody can keep the door full: a new connection takes
// the place of a stranger from the address that has most, or else of one of the key that has most.
//
// A door may also lead outwards, for a socket that dials with CURVE: libzmq 4.3.4 takes a READY
// that no WELCOME came before, and so would believe a listener that has no key at all. Such a
// door does not wait for tcp, which tries ever more seldom while packets are lost: it ends a
// connection that is cut for a second, and asks for a new one several times a second.
#include "engine/common/base/result.h"
#include "engine/common/env/real/unique_fd.h"
#include "engine/common/env/zmq/door_tally.h"
#include "engine/common/env/zmq/zmtp_check.h"

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <thread>
#include <vector>

namespace foreshard {

class PeerDoor {
public:
    static constexpr std::size_t kBufferBytes = std::size_t{64} << 10U;
    static constexpr std::size_t kConnectionsMost = 128;

    // What the limit of open files leaves room for, at most kConnectionsMost.
    static std::size_t connectionsMax(bool ownSeats = false);
    // A socket that listens at "ipc://path", "ipc://@name" or "tcp://address:port" (digits).
    // Throws zmq::error_t with the system's reason.
    static UniqueFd listenAt(const std::string& endpoint);
    // The numeric address of a socket's peer; empty if it is unknown.
    static std::string originOf(int fd);

    // ZeroMQ's side of one connection.
    struct Seat {
        std::string inner;  // the abstract local socket ("name" without its 0) that it listens at
        std::shared_ptr<DoorTally> tally = {};  // with CURVE
    };
    struct Options {
        std::uint64_t messageBytesMax = 0;
        Seat ofAll = {};
        // Or with CURVE each has its own; nothing: there is none now. Called on the door's thread.
        std::function<std::optional<Seat>()> takeSeat = {};
        std::function<void(const Seat&)> leaveSeat = {};
        // Not empty: ZeroMQ comes to the listener, and the peer is at this "tcp://host:port".
        std::string outwards = {};
    };

    PeerDoor(UniqueFd listener, Options options);
    ~PeerDoor();
    PeerDoor(const PeerDoor&) = delete;
    PeerDoor& operator=(const PeerDoor&) = delete;

    // Nothing is passed on or called any more; the connections stay open until the destructor.
    void stop();

private:
    struct Way {
        Bytes waiting;  // read from one side, not written to the other yet
        bool ended = false;
    };
    struct Watch {
        std::uint64_t id = 0;  // 0: the system does not know it yet
        short events = 0;
    };
    struct Connection {
        UniqueFd peer;  // none: it has ended, and ZeroMQ has not seen that yet
        UniqueFd inner;
        ZmtpCheck check;
        Way in;   // from the peer
        Way out;  // to it
        Seat seat;
        std::string origin = {};  // the peer's address
        bool over = false;
        std::uint64_t sent = 0;  // bytes to the peer
        Bytes opening = {};      // its first ones
        std::chrono::steady_clock::time_point since = std::chrono::steady_clock::now();
        UniqueFd spare = UniqueFd();  // outwards: a younger try, while `peer` is not answered
        std::chrono::steady_clock::time_point tried = since;
        Watch peerWatch = {};
        Watch innerWatch = {};
    };

    // False: the system has no room for it.
    bool watch(const UniqueFd& fd, Watch& watch, short events);
    void run();
    void acceptAll();
    static UniqueFd connectInner(const std::string& inner);
    // For one that comes from `origin`. False: it is the one to go.
    bool makeRoom(const std::string& origin);
    void add(UniqueFd accepted);
    static void end(Connection& connection);
    void dropEnded();
    void watchOutwards(Connection& connection) const;
    bool mayPass(Connection& connection, BytesView bytes) const;
    void move(Connection& connection, short peerEvents, short innerEvents) const;

    UniqueFd listener_;
    Options options_;
    std::size_t connectionsMax_;
    UniqueFd wake_;
    UniqueFd poller_;
    Watch wakeWatch_;
    Watch listenerWatch_;
    std::uint64_t watches_ = 0;
    std::vector<std::unique_ptr<Connection>> connections_;  // of the thread
    bool full_ = false;                                     // accepts later
    std::thread thread_;
};

}  // namespace foreshard
