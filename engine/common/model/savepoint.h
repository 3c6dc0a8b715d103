#pragma once
// A savepoint is a named checkpoint of one shard. The engine keeps its files, and the records that
// follow it, until the savepoint is released.
#include "engine/common/model/checkpoint.h"

#include <cstdint>
#include <string>
#include <vector>

namespace foreshard {

struct Savepoint {
    static constexpr std::size_t kNameBytesMax = 64;
    static constexpr std::size_t kCountMax = 256;  // a snapshot's first record holds them all

    std::string name;
    WallMillis createdMs = 0;
    CheckpointInfo checkpoint;
    std::vector<CheckpointInfo> bases;  // that a delta is built on, the full checkpoint first

    std::vector<CheckpointInfo> chain() const
    {
        std::vector<CheckpointInfo> all = bases;
        all.push_back(checkpoint);
        return all;
    }
    friend bool operator==(const Savepoint&, const Savepoint&) = default;
};

// An entry of the control log.
struct SavepointChanged {
    std::string name;
    ShardId shard;
    CheckpointId checkpoint;  // 0: the savepoint is released
};

enum class SavepointAction : std::uint8_t {
    kCreate = 0,
    kRestore = 1,
    kRelease = 2
};
template <>
inline constexpr std::array kNames<SavepointAction> = {"create", "restore", "release"};

struct SavepointCommand {
    SavepointAction action = SavepointAction::kCreate;
    std::string name;              // empty with kCreate: control chooses one
    ShardId shard = {};            // only for kCreate
    CheckpointId checkpoint = {};  // only for kCreate; 0: the shard's newest
};

enum class SavepointState : std::uint8_t {
    kRestorable = 0,
    kResharded = 1,  // the shard was split or merged afterwards
    kDamaged = 2,
    kRecordsDeleted = 3
};
template <>
inline constexpr std::array kNames<SavepointState> = {"restorable", "resharded", "damaged",
                                                      "records-deleted"};

struct SavepointSnapshot {
    std::string name;
    WallMillis createdMs = 0;
    CheckpointInfo checkpoint;
    SavepointState state = SavepointState::kRestorable;
    std::uint64_t stateBytes = 0;  // of the checkpoint and its bases
    std::uint64_t boxBytes = 0;    // of the segments that it keeps; savepoints share segments
    friend bool operator==(const SavepointSnapshot&, const SavepointSnapshot&) = default;
};

// Retention must keep the shard's frames after frame `n`.
struct FrameHold {
    ShardId shard;
    FrameNo n = 0;
    friend auto operator<=>(const FrameHold&, const FrameHold&) = default;
};
// control -> edge: all holds, sorted. Repeated until the edge reports the same ones.
struct HoldFrames {
    LogIndex version = 0;  // index of the control log; an older version never replaces a newer one
    std::vector<FrameHold> holds;
};
struct HeldFrames {
    FrameHold hold;
    std::uint64_t bytes = 0;  // of the segments that the hold keeps
};

}  // namespace foreshard
