#include "engine/common/env/zmq/curve_guard.h"

#include "engine/common/base/hex.h"

#include <algorithm>

namespace foreshard {
namespace {

constexpr Nanos kReadAgain = 1s;
constexpr Nanos kReportAgain = 10s;  // who is refused tries again and again

}  // namespace

CurveGuard::CurveGuard(WireSecurity security, std::vector<PeerRole> roles, CurvePair own)
    : security_(std::move(security)), roles_(std::move(roles)), own_(std::move(own))
{
}

Result<std::unique_ptr<CurveGuard>> CurveGuard::open(const WireSecurity& security,
                                                     std::vector<PeerRole> roles)
{
    FS_TRY(CurvePair own, KeyFolder{security.keys}.ownKey());
    std::unique_ptr<CurveGuard> guard(new CurveGuard(security, std::move(roles), std::move(own)));
    FS_TRY_STATUS(guard->readList());
    return guard;
}

// A list that cannot be read admits nobody: it may be the one that revokes a key.
Status CurveGuard::readList()
{
    read_ = Clock::now();
    byKey_.clear();
    FS_TRY(const AllowList list, KeyFolder{security_.keys}.allowed());
    for (const PeerKey& peer : list.peers)
        byKey_[peer.key] = peer;
    return list.damage;
}

void CurveGuard::protectListener(zmq::socket_t& socket, const std::string& domain) const
{
    socket.set(zmq::sockopt::curve_server, true);
    socket.set(zmq::sockopt::curve_secretkey, zmq::buffer(own_.secret));
    socket.set(zmq::sockopt::zap_domain, domain);
}

Status CurveGuard::protectDialer(zmq::socket_t& socket, const std::string& name)
{
    const std::string role = nameOf(roles_.front());
    const std::string list = KeyFolder{security_.keys}.allowFile();
    for (const auto& [key, peer] : byKey_) {
        const bool fits = std::ranges::count(roles_, peer.role) > 0;
        if (!fits || (!name.empty() && peer.name != name)) continue;
        if (!std::exchange(dialed_, key).empty())
            return Error{Errc::kInvalid,
                         list + " has several keys with the role " + role
                             + ": specify which one to expect: tcp://NAME@HOST:PORT"};
    }
    if (dialed_.empty()) {
        const std::string words = role + ' ' + (name.empty() ? "NAME" : name);
        return Error{Errc::kInvalid, "the peer's key is not in " + list + ": `foreshard keys allow "
                                         + security_.keys + ' ' + words + " PEER/curve.pub`"};
    }
    socket.set(zmq::sockopt::curve_serverkey, zmq::buffer(fromHex(dialed_)));
    socket.set(zmq::sockopt::curve_publickey, zmq::buffer(own_.open));
    socket.set(zmq::sockopt::curve_secretkey, zmq::buffer(own_.secret));
    return {};
}

std::optional<PeerKey> CurveGuard::holderOf(const std::string& key)
{
    if (Clock::now() - read_ >= kReadAgain) damage_ = readList();
    const auto found = byKey_.find(key);
    if (found == byKey_.end() || std::ranges::count(roles_, found->second.role) == 0)
        return std::nullopt;
    return found->second;
}

std::optional<PeerKey> CurveGuard::admit(const std::string& key)
{
    // It may have been allowed a moment ago. A refusal is never reported from an old list.
    const bool wouldReport = security_.refused && Clock::now() - strangerReported_ >= kReportAgain;
    if (!byKey_.contains(key) && (wouldReport || Clock::now() - read_ >= kReadAgain / 10))
        damage_ = readList();
    if (auto peer = holderOf(key)) return peer;
    const auto listed = byKey_.find(key);
    const bool known = listed != byKey_.end();
    Clock::time_point& reported = known ? reported_[key] : strangerReported_;
    if (!security_.refused || Clock::now() - reported < kReportAgain) return std::nullopt;
    reported = Clock::now();
    std::string text = (known ? describe(listed->second) : keyTitle(key)) + " was refused: ";
    if (known)
        text.append("its role is ")
            .append(nameOf(listed->second.role))
            .append(", not ")
            .append(nameOf(roles_.front()));
    else
        text += damage_.ok() ? "its key is not allowed: see `foreshard keys allow`"
                             : damage_.error().message;
    security_.refused({text, !known && damage_.ok() ? key : std::string()});
    return std::nullopt;
}

}  // namespace foreshard
