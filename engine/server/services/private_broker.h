#pragma once
// The nats-server that the first machine of a cluster runs when the user names no broker. Its files
// are in the folder `broker` of that machine's data directory (FORMAT.md).
#include "engine/common/base/result.h"
#include "engine/common/model/cluster.h"

#include <functional>
#include <memory>
#include <string>

namespace foreshard {

// Its entry in a machine's data directory.
inline constexpr const char* kPrivateBrokerFolder = "broker";

// The address, password and certificate of a private broker.
class NewPrivateBroker {
public:
    // Writes nothing. Returns the broker that an earlier attempt stored in `dataDirectory` for the
    // same machine address, so that the caller may be repeated. kInvalid: nats-server is missing.
    static Result<NewPrivateBroker> plan(const std::string& dataDirectory, const Machine& machine);

    // Sets `replica` and `brokerMachine`, and `checkpoints` if that is empty.
    void nameIn(Roster& roster) const;
    // Durable. May be repeated.
    Status store(const std::string& dataDirectory) const;
    // "HOST:PORT", which the other machines must be able to reach.
    const std::string& address() const { return address_; }

private:
    std::string machine_;
    std::string machineAddress_;
    std::string address_;
    std::string uri_;
    std::string config_;       // empty: already stored
    std::string certificate_;  // with its private key
};

// While this object lives, the broker runs: a thread restarts it and syncs its files on request.
// Several processes may hold one for the same directory.
class PrivateBroker {
public:
    using Warn = std::function<void(const std::string&)>;

    // Returns when the broker accepts clients; null if the directory has no private broker. `bind`
    // is `serve --bind`, whose host replaces the advertised one. `warn` is called on any thread.
    static Result<std::unique_ptr<PrivateBroker>> keepRunning(const std::string& dataDirectory,
                                                              const std::string& bind = {},
                                                              Warn warn = {});
    // The last holder stops the broker. If that one is killed, the broker stops a second later.
    virtual ~PrivateBroker() = default;
};

}  // namespace foreshard
