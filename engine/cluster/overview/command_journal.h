#pragma once
// The cluster's recent plans and drills, as the control log keeps them for later leaders
// (FORMAT.md). Pure.
#include "engine/cluster/overview/cluster_plan.h"

namespace foreshard {

// One partition during a drill that kills a process.
struct DrilledPartition {
    Epoch epoch;  // of its worker before the drill
    std::uint32_t restarts = 0;
    bool isHit = false;  // the victim runs the partition, or some of its shards
};

struct OpenDrill {
    std::string machine = {};  // the victim, or its host; empty: no drill is open
    std::uint64_t term = 0;    // of the leader that began the drill
    std::vector<DrilledPartition> partitions = {};
};

struct CommandJournal {
    static constexpr char kKey[] = "commands";
    static constexpr std::size_t kKept = 16;  // plans, and drills
    static constexpr std::size_t kBytesMax = 60'000;

    std::uint64_t generation = 0;
    std::vector<ClusterPlan> plans = {};     // oldest first
    std::vector<DrillSnapshot> drills = {};  // likewise
    OpenDrill open = {};                     // belongs to the last of `drills`
};

// Leaves out the oldest plans while the result exceeds kBytesMax.
Bytes encodeCommandJournal(CommandJournal journal);
// An unreadable value, or one of another version, counts as empty.
CommandJournal decodeCommandJournal(BytesView bytes);

}  // namespace foreshard
