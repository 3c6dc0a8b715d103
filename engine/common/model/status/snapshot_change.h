#pragma once
// What is new in a snapshot for whoever has an earlier one of the same control. A console that gets
// whole snapshots costs by the shards there are; with changes it costs by those that do something.
// Pure.
#include "engine/common/model/status/snapshot.h"

#include <cstdint>
#include <optional>
#include <vector>

namespace foreshard {

// How a list becomes a later one.
struct ListChange {
    std::uint32_t gone = 0;             // so many go from its front
    std::uint32_t size = 0;             // of the later list
    std::vector<std::uint32_t> places;  // in it, of the rows that are new or others; growing
};

struct SnapshotChange {
    std::uint64_t base = 0;  // `seq` of the snapshot that it builds on
    // The later snapshot, but of its long lists only the rows at the places that are named.
    ClusterSnapshot now;
    std::vector<ListChange> lists;  // of: shards, checkpoints, events, recoveries, moves, plans,
                                    // raft.recent
};

SnapshotChange changeOf(const ClusterSnapshot& before, ClusterSnapshot now);
// The later snapshot; nothing when `change` does not build on `before`.
std::optional<ClusterSnapshot> changed(const ClusterSnapshot& before, SnapshotChange change);

}  // namespace foreshard
