#pragma once
// Who may read a log. Logs name paths, addresses and refused keys, which viewers need not see.
#include "engine/common/model/peer_key.h"

namespace foreshard {

// `client`: its name on the network.
inline Status checkMayReadLogs(const std::string& client)
{
    const std::optional<PeerKey> peer = provenKey(client);
    if (!peer || peer->role == PeerRole::kOperator) return {};
    return Error{Errc::kReadOnly, "read the log: this key has the role viewer"}.withAdvice(
        "use a key with the role operator");
}

}  // namespace foreshard
