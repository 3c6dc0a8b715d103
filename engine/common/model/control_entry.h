#pragma once
// What the control log holds: one change of what control knows per entry, and the head of a
// snapshot that stands for all entries before it. Values only; what they do is in
// engine/storage/control_log/control_state.h.
#include "engine/common/base/ids.h"
#include "engine/common/base/time.h"
#include "engine/common/model/assignment.h"
#include "engine/common/model/checkpoint.h"
#include "engine/common/model/rows/dead_letter.h"
#include "engine/common/model/savepoint.h"

#include <cstdint>
#include <string>
#include <variant>
#include <vector>

namespace foreshard {

// A stored checkpoint exists from here on. Its id is given when it is appended.
struct CheckpointListed {
    CheckpointInfo info;
};
// What listed checkpoints have turned out to be. An invalidation takes what is built on them along.
struct CheckpointsJudged {
    ShardId shard;
    std::vector<CheckpointId> ids;
    CheckpointState state = CheckpointState::kVerified;
};
// The invalidations of a whole chain are taken back: its files were repaired and read.
struct CheckpointsReinstated {
    ShardId shard;
    std::vector<CheckpointId> chain;
};
// The truncation fence of the shard grows by one: a Truncate from before frees nothing any more.
struct FenceRaised {
    ShardId shard;
};
// Who belongs to the cluster from now on: a sealed Roster (cluster.h), which the log only keeps.
struct RosterChanged {
    Bytes roster;
};
// Replaces a value that the log stores without interpreting it. An empty value removes the key.
struct BlobWritten {
    static constexpr std::size_t kKeyBytesMax = 64;
    static constexpr std::size_t kValueBytesMax = 64U << 10U;
    static constexpr std::size_t kKeysMax = 1000;  // a snapshot's first record holds all blobs

    std::string key;
    Bytes value;
};

using ControlChange =
    std::variant<AssignmentEntry, CheckpointListed, CheckpointsJudged, CheckpointsReinstated,
                 DeadLetter, FenceRaised, RosterChanged, BlobWritten, SavepointChanged>;

struct ControlEntry {
    LogIndex index = 0;  // of the control log: 1, 2, 3... over all kinds of changes
    std::uint64_t term = 1;
    WallMillis wallMs = 0;
    ControlChange change;
};

struct ShardFence {
    ShardId shard;
    std::uint64_t fence = 0;
};

// Everything up to and including entry `index`, but for what may be large: that follows in `parts`
// records of its own (control/log/FORMAT.md).
struct ControlSnapshot {
    LogIndex index = 0;
    std::uint64_t term = 1;
    WallMillis wallMs = 0;
    LogIndex version = 0;  // of the shard map, which the next four make
    RoutingMode routing = RoutingMode::kKeyed;
    IntervalPolicySetting policy;
    std::uint32_t nodes = 0;
    std::vector<ShardAssignment> shards;
    std::vector<ShardFence> fences;
    CheckpointId lastCheckpoint;
    std::uint32_t keepMin = 2;
    std::uint32_t parts = 0;
    std::vector<ShardAssignment> ended;
    std::uint64_t recordsOfEnded = 0;
    std::vector<PlanRecord> plans;
    std::vector<OpenPlan> open;
    std::vector<NodeId> cordoned;
    BalanceMode balance = BalanceMode::kPropose;
    // Another member made it: what was here before need not lead to it.
    bool replaces = false;
    Bytes roster;
    std::vector<BlobWritten> blobs;
    std::vector<Savepoint> savepoints = {};
};

}  // namespace foreshard
