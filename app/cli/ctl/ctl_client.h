#pragma once
// One question or command to an engine, or to a cluster through any of its members.
#include "engine/common/env/zmq/zmq_network.h"
#include "engine/common/model/message.h"

#include <string>

namespace foreshard {

// The snapshot for a StatusCommand, else the CommandReply. `endpoint` may be a list
// (model/endpoint_list.h). A command is sent once and never again; kUnavailable says when it is not
// known whether it was carried out. An engine of another protocol is only asked.
Result<Message> askEngine(const std::string& endpoint, const WireSecurity& security,
                          const Command& command);
// On standard error, if the engine speaks another protocol.
void saySkew(const ClusterSnapshot& snapshot);

}  // namespace foreshard
