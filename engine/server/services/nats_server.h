#pragma once
// Finds and starts the nats-server of a private broker: that of `start`, or of a first machine.
#include "engine/server/services/local_service.h"

namespace foreshard {

class Launcher;

struct NatsLogin {
    static NatsLogin random();
    // The value of --replica.
    std::string uriAt(const std::string& address) const;
    std::string configText() const;

    std::string password;
};

struct NatsServerFiles {
    LocalService service;
    std::string config;
    std::string store;
};

// The absolute path of `given`, or if that is empty, of nats-server on the PATH or in /usr/sbin.
Result<std::string> findNatsServer(const std::string& given);

// Returns when the server accepts clients. The options for `files` are appended to `command`.
// REQUIRES: the service is not running.
Status startNatsServer(const NatsServerFiles& files, std::vector<std::string> command,
                       Launcher& launcher);

}  // namespace foreshard
