#pragma once
// What the entries of a partition log add up to, and which of them recovery still needs. Pure.
#include "engine/cluster/partition/log/fenced_log.h"
#include "engine/cluster/partition/log/log_entry.h"
#include "engine/storage/control_log/control_state.h"

namespace foreshard::partition_log {

// A frame number for each shard; 0 for a shard that is not listed.
using FrameNumbers = std::map<ShardId, FrameNo>;

FrameNo frameNumberOf(const FrameNumbers& numbers, ShardId shard);

// A floor is the last frame of a shard that is not needed.
struct Floors {
    explicit Floors(const ControlState& state);

    FrameNumbers required;  // by the newest checkpoint
    FrameNumbers restored;  // also by savepoints
    FrameNumbers kept;      // also by the older checkpoints that a shard can fall back to
};

// A place in the log, and what precedes it.
struct Mark {
    Cursor cursor;
    std::uint64_t batch = 0;
    Offset nextOffset = 0;
    std::uint64_t bytes = 0;
    WallMillis wallMs = 0;
    FrameNumbers frames;

    // kCorrupt: the batch is not the next one.
    Status advance(const LoggedBatch& next);
};

struct Ownership {
    std::uint64_t owner = 0;
    std::uint64_t lastBatch = 0;  // that was committed before the next claim
};

struct Summary {
    static constexpr std::size_t kMarksMax = 48;
    static constexpr std::size_t kOwnersMax = 32;

    // One for each snapshot, sparser with age. The log may be trimmed up to the first.
    std::vector<Mark> marks{1};
    Mark end;  // without cursor and time
    std::vector<Ownership> owners;
    std::vector<SourceAid> files;
    Bytes control;  // a control log journal: a snapshot, if there is one, and later entries

    void claimed(std::uint64_t owner);
    // `bytes`: the size of the encoded entry.
    Status apply(const Entry& entry, std::size_t bytes);
    // Whether a restore that starts at `mark` finds every frame above the floors.
    bool suffices(const Mark& mark, const FrameNumbers& floors) const;
    // The newest such mark; null if there is none.
    const Mark* startFor(const FrameNumbers& floors) const;
    // The bytes after the newest mark, or the end, that has no frame above the floors.
    std::uint64_t bytesAbove(const FrameNumbers& floors) const;
    void addMark(const Cursor& cursor, WallMillis now);
    // Drops the marks that are beyond either limit (0: none) and that recovery does not need.
    void expire(const FrameNumbers& floors, std::uint64_t bytes, Nanos age);
    // Drops the marks that the log no longer has, except the newest.
    void forgetBefore(std::uint64_t position);
};

// Of Summary::control.
Result<ControlState> controlStateOf(BytesView journal);
Bytes encodeSummary(const Summary& summary);
Result<Summary> decodeSummary(BytesView bytes);

}  // namespace foreshard::partition_log
