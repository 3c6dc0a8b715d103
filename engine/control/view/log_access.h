#pragma once
// Who may read a log. Logs name paths, addresses and refused keys, which viewers need not see.
#include "engine/common/model/peer_key.h"
#include "engine/control/view/command_reply.h"

#include <functional>

namespace foreshard {

// `client`: its name on the network.
inline Status checkMayReadLogs(const std::string& client)
{
    const std::optional<PeerKey> peer = provenKey(client);
    if (!peer || peer->role == PeerRole::kOperator) return {};
    return Error{Errc::kReadOnly, "read the log: this key has the role viewer"}.withAdvice(
        "use a key with the role operator");
}

// REQUIRES: `command` is a MachineLogCommand.
inline CommandReply logReply(const std::string& client, const Command& command,
                             const std::function<Bytes(const MachineLogCommand&)>& read)
{
    if (const Status allowed = checkMayReadLogs(client); !allowed.ok())
        return refused({}, command, allowed.error());
    CommandReply reply = accepted({}, command, {});
    reply.log = read(std::get<MachineLogCommand>(command.body));
    return reply;
}

}  // namespace foreshard
