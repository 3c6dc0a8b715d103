#include "engine/common/model/peer_key.h"

#include "engine/common/base/hex.h"

#include <algorithm>
#include <sstream>

namespace foreshard {
namespace {

constexpr std::size_t kNameBytesMax = 40;
constexpr std::size_t kDigitsShown = 8;

bool isOfName(char c)
{
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '.'
           || c == '_' || c == '-';
}

}  // namespace

Result<PeerKey> parsePeerKey(std::string_view line)
{
    PeerKey peer;
    std::string roleName;
    std::string surplus;
    std::istringstream(std::string(line)) >> roleName >> peer.name >> peer.key >> surplus;
    if (peer.key.empty() || !surplus.empty())
        return Error{Errc::kInvalid, "expected three words: a role, a name and a key"};
    const std::optional<PeerRole> role = named<PeerRole>(roleName);
    if (!role)
        return Error{Errc::kInvalid,
                     "unknown role: use viewer, operator, control, producer, sink or predictor"};
    peer.role = *role;
    if (peer.name.size() > kNameBytesMax || !std::ranges::all_of(peer.name, isOfName))
        return Error{Errc::kInvalid, "invalid name: use up to 40 letters, digits and ._-"};
    if (fromHex(peer.key).size() != kCurveKeyBytes)
        return Error{Errc::kInvalid, "invalid public key: use the 64 digits of a curve.pub"};
    return peer;
}

std::string lineOf(const PeerKey& peer)
{
    return std::string(nameOf(peer.role)) + ' ' + peer.name + ' ' + peer.key;
}

std::string keyTitle(std::string_view key)
{
    return std::string("key ").append(key.substr(0, kDigitsShown));
}

std::string describe(const PeerKey& peer) { return peer.name + " (" + keyTitle(peer.key) + ')'; }

std::string provenName(const std::string& name, const PeerKey& peer)
{
    return name + ' ' + lineOf(peer);
}

std::optional<PeerKey> provenKey(std::string_view name)
{
    const std::size_t blank = name.find(' ');
    if (blank == std::string_view::npos) return std::nullopt;
    const Result<PeerKey> peer = parsePeerKey(name.substr(blank));
    return peer.ok() ? std::optional(*peer) : std::nullopt;
}

}  // namespace foreshard
