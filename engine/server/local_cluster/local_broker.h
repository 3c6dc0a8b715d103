#pragma once
// The private nats-server of a local cluster. It listens on loopback and requires a random
// password, so that other users of the computer cannot read or change the streams.
#include "engine/server/local_cluster/local_folder.h"
#include "engine/server/services/nats_server.h"
#include "engine/server/services/reserved_port.h"

namespace foreshard {

// The broker of a cluster that does not exist yet.
struct NewLocalBroker {
    static Result<NewLocalBroker> reserve();
    std::string replicaUri() const;
    std::string configText() const;

    ReservedPort port;
    NatsLogin login;
};

// Returns when the broker accepts clients. Does nothing if the folder has no private broker, or if
// that is running. `program` is as for findNatsServer().
Status startLocalBroker(const LocalFolder& folder, const std::string& program, Launcher& launcher);

}  // namespace foreshard
