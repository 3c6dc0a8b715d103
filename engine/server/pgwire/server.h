#pragma once
// The server of --pg-listen. Each connection has a thread, and reads copies of the views, so that
// no client can delay the job.
#include "engine/common/base/log.h"
#include "engine/common/base/result.h"
#include "engine/common/base/shared_bytes.h"
#include "engine/common/model/status/diagnosis.h"

#include <functional>

namespace foreshard::pg {

struct ServerOptions {
    std::string address;  // empty: no server
    std::string usersFile;
    std::string operatorsFile;
    std::string httpAddress;  // empty: no HTTP input
    std::string certificate;
    std::string key;
    std::uint32_t connections = 100;
    std::uint32_t timeoutSeconds = 60;
    std::uint64_t queryBytes = 0;  // 0: 512 MiB, or a quarter of the memory if that is less
    std::uint64_t viewBytes = 0;   // 0: an eighth of the machine's memory
};

class CatalogAccess;
class Channel;

class Server {
public:
    using Send = std::function<void(std::uint32_t partition, SharedBytes)>;

    // Null without an address. Clients wait until start(). kInvalid; kBusy: the port is taken.
    static Result<std::unique_ptr<Server>> listen(const ServerOptions& options);
    // Accepts no connection, and serves only runOperatorSession().
    static std::unique_ptr<Server> withoutAddress(const ServerOptions& options);
    // Closes all connections.
    virtual ~Server() = default;

    // `send` and receive() connect the server to the ViewFeed of each partition, on any thread.
    // `log` gets the failed logins, and may be empty. `catalog` may be null, and outlives the
    // server.
    virtual void start(std::uint32_t partitions, Send send, LogSink log,
                       CatalogAccess* catalog) = 0;
    // The deployed job has another generation. Ends only the subscriptions of its views.
    virtual void replaceJob(std::uint32_t partitions) = 0;
    // Blocks, for a client that has proven its role elsewhere. REQUIRES: start() with a catalog.
    virtual Status runOperatorSession(Channel& channel, const std::string& name) = 0;
    virtual std::uint64_t viewBytesMax() const = 0;
    // REQUIRES: start() has been called.
    virtual void receive(std::uint32_t partition, const SharedBytes& message) = 0;
    // For the status tables of a cluster, whose partitions have none. REQUIRES: the same.
    virtual void showDiagnosis(Diagnosis diagnosis) = 0;
};

}  // namespace foreshard::pg
