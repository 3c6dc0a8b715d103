#include "engine/cluster/membership/client_invitations.h"

#include "engine/cluster/membership/roster_core.h"
#include "engine/common/model/peer_key.h"

#include <algorithm>

namespace foreshard {
namespace {

PeerKey peerOfClient(const ClientInvitation& client)
{
    return {client.isOperator ? PeerRole::kOperator : PeerRole::kViewer, client.name, client.key};
}

Status checkNewClient(const Roster& roster, const ClientInvitation& client)
{
    const Result<PeerKey> parsed = parsePeerKey(lineOf(peerOfClient(client)));
    if (!parsed.ok() || *parsed != peerOfClient(client))
        return Error{Errc::kInvalid, "invalid name: use up to 40 letters, digits and ._-"};
    if (std::ranges::count(keysOf(roster), client.key, &PeerKey::key) > 0)
        return Error{Errc::kInvalid, "this key is already in use: create another invitation"};
    if (checkIsInvited(roster, client.name).ok())
        return Error{Errc::kBusy, client.name + " already has an invitation"}.withAdvice(
            "revoke it first, or use another name");
    if (roster.clients.size() >= kClientInvitationsMax)
        return Error{Errc::kBusy, "the cluster has " + std::to_string(kClientInvitationsMax)
                                      + " invitations, which is the maximum: revoke one first"};
    return {};
}

}  // namespace

Status changeClients(Roster& roster, const ClientInvitation& change)
{
    if (change.key.empty()) {
        std::erase_if(roster.clients, [&](const auto& one) { return one.name == change.name; });
        return {};
    }
    if (std::ranges::count(roster.clients, change) > 0) return {};
    FS_TRY_STATUS(checkNewClient(roster, change));
    roster.clients.push_back(change);
    return {};
}

std::string describeClientChange(const ClientInvitation& change)
{
    if (change.key.empty()) return "the invitation of " + change.name + " is revoked";
    const PeerKey peer = peerOfClient(change);
    return describe(peer) + " is invited as " + nameOf(peer.role);
}

Status checkIsInvited(const Roster& roster, const std::string& name)
{
    if (std::ranges::count(roster.clients, name, &ClientInvitation::name) > 0) return {};
    return Error{Errc::kNotFound, "no invitation has this name"}.withAdvice(
        "list them with `foreshard cluster invite`");
}

std::optional<std::string> invitedClientName(const Roster& roster, const std::string& from)
{
    // Every message between machines passes here. The key is the last word of a proven name.
    const std::size_t blank = from.rfind(' ');
    if (blank == std::string::npos) return std::nullopt;
    const std::string_view key = std::string_view(from).substr(blank + 1);
    for (const ClientInvitation& client : roster.clients)
        if (client.key == key)
            return provenName(from.substr(0, from.find(' ')), peerOfClient(client));
    return std::nullopt;
}

}  // namespace foreshard
