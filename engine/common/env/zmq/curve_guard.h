#pragma once
// CurveGuard keeps one tcp socket to those whom the allow-list names in one of the socket's roles:
// CurveZMQ (rfc.zeromq.org/spec/26) proves their keys, and this says whose they are. The list is
// read again every second, so a key that is revoked stops counting on open connections, too.
// Internal to ZmqNetwork; one thread at a time. What takes a socket throws zmq::error_t.
#include "engine/common/env/zmq/key_folder.h"
#include "engine/common/env/zmq/zmq_network.h"

#include <zmq.hpp>

#include <chrono>
#include <map>
#include <memory>

namespace foreshard {

class CurveGuard {
public:
    // Errors of KeyFolder, and a line of the list that cannot be used.
    static Result<std::unique_ptr<CurveGuard>> open(const WireSecurity& security,
                                                    std::vector<PeerRole> roles);

    // `domain` comes back in each request of ZAP (rfc.zeromq.org/spec/27) for this socket.
    void protectListener(zmq::socket_t& socket, const std::string& domain) const;
    // Only the holder of the key of that name can answer; without a name, of the only one that has
    // one of the roles. kInvalid: there is no such key, or several.
    Status protectDialer(zmq::socket_t& socket, const std::string& name);

    // `key` is in hex. Nothing: it is not allowed here now.
    std::optional<PeerKey> holderOf(const std::string& key);
    // The same for a handshake or a message that comes in: a refusal is reported.
    std::optional<PeerKey> admit(const std::string& key);
    bool trustsDialed() { return holderOf(dialed_).has_value(); }

private:
    using Clock = std::chrono::steady_clock;

    CurveGuard(WireSecurity security, std::vector<PeerRole> roles, CurvePair own);
    Status readList();

    WireSecurity security_;
    std::vector<PeerRole> roles_;
    CurvePair own_;
    std::string dialed_;
    std::map<std::string, PeerKey> byKey_;
    Status damage_;  // of the list, as it was read last
    Clock::time_point read_;
    Clock::time_point strangerReported_;
    std::map<std::string, Clock::time_point> reported_;  // by key, of those that are listed
};

}  // namespace foreshard
