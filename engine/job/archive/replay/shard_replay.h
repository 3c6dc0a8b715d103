#pragma once
// ShardReplay makes the state of one shard at any offset of the stream from what a data directory
// holds of it: the checkpoints the control log tells of and the frames of the buffer boxes.
#include "engine/job/archive/archive.h"
#include "engine/common/base/work_count.h"
#include "engine/query/compiled/compiled_job.h"
#include "engine/storage/checkpoint/manifest_core.h"
#include "engine/common/env/env.h"
#include "engine/common/model/data_directory.h"

#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace foreshard {

class ShardReplay {
public:
    // What the replays of all shards share; all of it is borrowed.
    struct Sources {
        const CompiledJob& job;
        const Archive& archive;
        const ManifestCore& manifest;
        WorkCount& work;  // gets the bytes that are read
    };
    // `wanted` may be empty; `frames` are the shard's in the archive, n rising.
    ShardReplay(const Sources& sources, KeyFilter wanted, ShardId shard,
                std::vector<const FrameEntry*> frames)
        : job_(sources.job),
          wanted_(std::move(wanted)),
          archive_(sources.archive),
          manifest_(sources.manifest),
          work_(sources.work),
          shard_(shard),
          frames_(std::move(frames))
    {
    }

    // Where a replay can start: a checkpoint, or nothing at all.
    struct Start {
        CheckpointId id;  // 0: from the first frame
        FrameNo n = 0;
        Offset offset = 0;
        Epoch slotsSince;
    };
    // A frame that is still to be applied, without the keys that `gone` names, if it is given.
    struct Pending {
        const FrameEntry* frame = nullptr;
        KeyFilter gone = {};
    };
    struct Replayed {
        std::unique_ptr<KeyedState> state;
        Start start;
        // Where parts of a key cannot be merged, `state` is that of the start, and these follow.
        std::vector<Pending> pending = {};
    };
    // What is gone from the shard where it was split: a new one has begun with it.
    struct Cut {
        Epoch since;
        SlotFilter keys;
    };
    // From that epoch of its slots on, what it has saved holds another shard's records, up to
    // `end`.
    void noteTaken(Epoch since, Offset end) { taken_.push_back({since, end}); }
    // At that epoch of its slots a part of its state went to another shard, which has had it from
    // `begin` on: nothing older leads beyond that.
    void noteGiven(Epoch since, Offset begin) { given_.push_back({since, begin}); }
    // It began with keys of another shard. Gives from which offset on a checkpoint may have them:
    // that of its oldest one; 0 when it has none any more, since a third shard has its state then.
    Offset noteSplitOff();
    // Behind the last record that is known here.
    Offset end() const;
    // Is there anything that the shard has begun with or saved by then?
    bool beganBefore(Offset to) const;
    // The state after exactly the shard's records with an offset below `to`; made from a checkpoint
    // of the same slots, unless the shard has none behind its last split or merge yet. kGap names
    // the first frame that is missing; kCorrupt names file and offset.
    Result<Replayed> at(Disk& disk, const DataDirectory& dataDirectory, Offset to,
                        const std::optional<Cut>& cut = {}) const;
    Status apply(KeyedState& state, const Pending& pending, Offset to) const;
    // What at() will read, if its first choice of a checkpoint holds.
    std::uint64_t bytesFor(Offset to) const;
    // The lowest offset from which on at() succeeds for every offset; empty when there is none.
    std::optional<Offset> first(Disk& disk, const DataDirectory& dataDirectory) const;

private:
    std::vector<Start> starts(Offset to) const;  // newest first
    // Between `start` and `to` the shard's keys became others, and a checkpoint has what they were.
    bool crossesSeam(const Start& start, Offset to) const;
    std::size_t indexBehind(FrameNo n) const;
    FrameNo lastKnown() const;
    // The first frame behind `start` that is needed for `to` and not here; 0: all are.
    FrameNo missing(const Start& start, Offset to) const;
    Result<std::unique_ptr<KeyedState>> load(Disk& disk, const DataDirectory& dataDirectory,
                                             const Start& start) const;
    std::vector<Pending> behind(const Start& start, Offset to, const Cut* cut) const;

    const CompiledJob& job_;
    KeyFilter wanted_;
    const Archive& archive_;
    const ManifestCore& manifest_;
    WorkCount& work_;
    ShardId shard_;
    std::vector<const FrameEntry*> frames_;
    struct Seam {
        Epoch since;
        Offset offset = 0;
    };
    std::vector<Seam> taken_;
    std::vector<Seam> given_;
    bool lacksFirst_ = false;  // what it began with is not known any more
};

}  // namespace foreshard
