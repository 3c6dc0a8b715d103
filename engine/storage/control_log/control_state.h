#pragma once
// ControlState is everything that control knows and may not forget: several state machines over one
// log, so that a rule may look at more than one of them (a checkpoint is listed only for the
// present owner of its shard). Pure and deterministic: every reader of the log comes to the same.
#include "engine/common/base/result.h"
#include "engine/storage/checkpoint/manifest_core.h"
#include "engine/storage/control_log/dead_letter_core.h"
#include "engine/common/model/control_entry.h"
#include "engine/common/model/rows/frame_place.h"

#include <cstdint>
#include <map>
#include <string>

namespace foreshard {

struct ControlState {
    LogIndex index = 0;          // of the last applied entry
    AssignmentState assignment;  // its version counts changes of the shard map only
    ManifestCore checkpoints;
    DeadLetterCore letters;
    // Truncation fence of each shard: grows with FenceRaised and with every invalidation.
    std::map<ShardId, std::uint64_t> fences;
    Bytes roster;  // see RosterChanged; empty: the engine is one process
    std::map<std::string, Bytes> blobs;
    std::vector<Savepoint> savepoints = {};  // oldest first; see savepoints.h

    std::uint64_t fence(ShardId shard) const
    {
        const auto found = fences.find(shard);
        return found == fences.end() ? 0 : found->second;
    }
};

// Are kBirthCopies of its first state listed, or needs it none?
bool isBorn(const ControlState& state, const ShardAssignment& shard);
// Nothing that is left leads to the shard's state any more: not its first state, or not that of a
// shard that it has taken over.
bool hasLostState(const ControlState& state, const ShardAssignment& shard);
// From this epoch on, the shard's own frames lead to its state: that of its last completed merge.
Epoch ownHistorySince(const AssignmentState& assignment, ShardId shard);
// The shard's newest checkpoint is of the slots it has now.
bool isThroughSeam(const ControlState& state, const ShardAssignment& shard);
// Nothing is left to be done of an earlier split or merge with this shard: its slots may change.
bool isSettled(const ControlState& state, const ShardAssignment& shard);
// Two checkpoints that hold are behind the newest change of its slots: nobody restores it from in
// front of that any more.
bool isSavedTwice(const ControlState& state, const ShardAssignment& shard);
// Of a shard that a merge ends: the other one has its state in two checkpoints that hold.
bool isTakenOver(const ControlState& state, const ShardAssignment& shard);

// May `change` follow? kStale: its time is over (an owner that is gone, a checkpoint that a newer
// one has overtaken); kNotFound, kInvalid: it names what is not there or makes no sense;
// kUnavailable: there is no room for another dead letter.
Status check(const ControlState& state, const ControlChange& change);

// kCorrupt: the log that `state` was read from has lost its end, or all it had. Control gives a
// shard an epoch durably before a frame can be of it. `log` is named.
Status checkReaches(const ControlState& state, const FrameEntry& frame, const std::string& log);

// Is everything that `change` asks for so already? REQUIRES: check(state, change).ok().
bool changesNothing(const ControlState& state, const ControlChange& change);

// What a snapshot begins with, and back; checkpoints and letters follow it as parts of their own.
ControlSnapshot headOf(const ControlState& state);
void takeHead(ControlState& state, const ControlSnapshot& head);

// REQUIRES: entry.index follows, and check(state, entry.change).ok().
void apply(ControlState& state, const ControlEntry& entry);

}  // namespace foreshard
