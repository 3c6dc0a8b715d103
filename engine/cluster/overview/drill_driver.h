#pragma once
// DrillDriver runs the drills that kill a machine or a worker, and measures how long each partition
// pauses. If the leader is the victim, the next leader finishes the drill. Lives on the machine's
// strand.
#include "engine/cluster/overview/journal_store.h"

namespace foreshard {

// From the leader to the victim's machine: a varint with the worker's partition, or kNoPartition.
inline constexpr char kDrillService[] = "drill";

class DrillDriver {
public:
    // Borrows both.
    DrillDriver(const CoordinatorPort& port, JournalStore& store);

    // False: the command kills no process. After true, the driver replies.
    Result<bool> take(const std::string& client, const Command& command,
                      const ClusterSnapshot& status);
    void tick();
    // Adds these drills, and combines the partitions' results of each other drill.
    void complete(ClusterSnapshot& status) const;

private:
    struct Outage {
        std::optional<Nanos> noticedAt = {};
        std::optional<std::int64_t> pauseMs = {};
    };

    Result<std::string> victimOf(const DrillCommand& drill, const ClusterSnapshot& status) const;
    void begin(const DrillCommand& drill, const std::string& machine,
               const ClusterSnapshot& status);
    void inherit();
    bool wasReplaced(std::uint32_t partition) const;
    void finish();

    const CoordinatorPort& port_;
    JournalStore& store_;
    CommandJournal& journal_;
    std::optional<WallMillis> killedMs_;  // by this machine's clock
    std::map<std::uint32_t, Outage> outages_;
    Lifetime lifetime_;
};

// One result for the partitions that ran the same drill at the same time, oldest first.
std::vector<DrillSnapshot> combineDrills(std::vector<DrillSnapshot> drills);

}  // namespace foreshard
