#pragma once
// GuestRequests tells the coordinator which guests a partition uses and needs. It holds a command
// that names another machine's node until that node is in service, and tells the target of a move
// when the last shard has arrived. Any thread may call; its state belongs to the control strand.
#include "engine/cluster/nodes/worker_seat.h"

#include <set>

namespace foreshard {

class GuestRequests {
public:
    // Then the engine refuses the command. Shorter than the patience of `ctl`.
    static constexpr Nanos kHeldAtMost = 15s;
    static constexpr std::size_t kHeldMax = 32;

    GuestRequests(const WorkerSeat& seat, PartitionEngine engine);

    void assign(const PartitionAssignment& row);
    // In place of a delivery to kOutsideDoor.
    void submit(const std::string& client, const SharedBytes& command);
    void refused(const GuestWishes& unmet);
    // Call with each status of the engine.
    void observe(const ClusterSnapshot& status);

private:
    struct Held {
        std::string client;
        SharedBytes command;
        std::uint64_t id = 0;
        GuestWishes wishes;
        Instant until;
    };
    struct Usage {
        std::set<NodeId> inService;
        std::set<NodeId> up;
        std::set<NodeId> inUse;
        Ppm operatorLoad = 0;
        bool saturated = false;
        bool isSettled = false;  // every shard is live, and none is moving
        bool balances = false;
        std::set<std::pair<ShardId, Epoch>> unsaved;  // large shards that have just moved
    };

    static Usage usageOf(const ClusterSnapshot& status);
    void onControl(std::function<void(ControlDriver&)> work);
    void lookSoon();
    void act(const Usage& usage, LogIndex version);
    void release(const std::function<bool(const Held&)>& isDue);
    bool isMet(const GuestWishes& wishes, const Usage& usage) const;
    void report(const Usage& usage, LogIndex version) const;

    const WorkerSeat& seat_;
    PartitionEngine engine_;
    PartitionAssignment row_;
    // The row's version at the previous observation: the next status is newer than that row.
    LogIndex observedVersion_ = 0;
    std::vector<Held> held_;
    Ppm outlook_ = 0;                              // of all shards
    std::set<std::pair<ShardId, Epoch>> hurried_;  // were asked for a checkpoint
    bool looks_ = false;
    Lifetime lifetime_;
};

}  // namespace foreshard
