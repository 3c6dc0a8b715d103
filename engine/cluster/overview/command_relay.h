#pragma once
// CommandRelay sends a client's command to the partitions that it concerns, and gives the client
// one reply. Lives on the machine's strand.
#include "engine/cluster/overview/command_routes.h"
#include "engine/cluster/partition/coordinator/coordinator_service.h"

namespace foreshard {

class CommandRelay {
public:
    static constexpr std::size_t kRequestsMax = 64;

    // Borrows the port.
    explicit CommandRelay(const CoordinatorPort& port);

    // Replies unless it fails. Nothing is sent unless every partition of the command can take it.
    Status begin(const std::string& client, const Command& command, const ClusterSnapshot& status);
    // The same for given routes, but the replies go to `done` instead of the client.
    using Done = std::function<void(const PartitionReplies&)>;
    Status ask(const std::string& client, const Command& command, const CommandRoutes& routes,
               Done done);
    // False: the reply belongs to no request.
    bool take(std::uint32_t partition, CommandReply& reply);
    // Gives up on workers that have been replaced or do not reply.
    void tick();

private:
    using Process = std::pair<Epoch, std::uint32_t>;  // of a worker, with its restarts
    struct Request {
        std::string client;
        Command command;
        Nanos until{0};
        Done done = {};
        std::map<std::uint32_t, Process> awaited = {};
        PartitionReplies replies = {};
        std::optional<CommandReply> found = {};  // before the last shuffle
        std::size_t shuffles = 0;
    };

    Process processOf(std::uint32_t partition) const;
    Status send(Request request, const CommandRoutes& routes);
    void finish(Request request);
    void reply(const Request& request, CommandReply reply);

    const CoordinatorPort& port_;
    std::map<std::uint64_t, Request> requests_;  // by the id that the workers see
    std::uint64_t lastId_;
};

}  // namespace foreshard
