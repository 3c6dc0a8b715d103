#pragma once
// ClientSessions sends snapshots to the coordinator's subscribers, and relays traffic between
// clients and the engine of one partition. Lives on the machine's strand.
#include "engine/cluster/partition/coordinator/coordinator_view.h"
#include "engine/common/env/env.h"

namespace foreshard {

class ClientSessions {
public:
    static constexpr std::size_t kWatchersMax = 64;

    // `cluster`: the name by which clients recognize the cluster.
    ClientSessions(Env env, const CoordinatorView& view, std::string cluster);

    void send(const std::string& client, const Message& message);
    // Takes a SubscribeCommand or FollowCommand. A client watches the cluster or one partition.
    Status watch(const std::string& client, const Command& command);
    // Calls `build` only if a client watches the whole cluster.
    void publish(const std::function<ClusterSnapshot()>& build);
    bool isWatched() const { return published_.has_value(); }
    // An error says why the partition cannot take a command now.
    Status checkWorker(std::uint32_t partition) const;
    Status toWorker(const std::string& client, Command command);
    // Shows each reply of a worker to `filter` first. True: the client does not get the reply.
    using ReplyFilter = std::function<bool(std::uint32_t partition, CommandReply& reply)>;
    void filterReplies(ReplyFilter filter) { filter_ = std::move(filter); }
    void fromWorker(const std::string& machine, const Relayed& relayed);
    void toHistory(const std::string& client, Command command);
    void fromHistory(LocateReply reply);

private:
    struct Watcher {
        Instant heard;
        std::uint32_t partition = kNoPartition;
        bool follows = false;
        bool whole = true;
    };
    struct Query {
        std::string client;
        std::uint64_t id = 0;
    };

    Env env_;
    const CoordinatorView& view_;
    std::string cluster_;
    std::map<std::string, Watcher> watchers_;
    std::optional<ClusterSnapshot> published_;
    std::map<std::uint64_t, Query> queries_;
    std::uint64_t lastQuery_;
    ReplyFilter filter_;
};

}  // namespace foreshard
