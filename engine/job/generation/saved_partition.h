#pragma once
// SavedPartition reads the state that a data directory has at the end of its buffer boxes: that of
// a stopped run, or of one partition in a backup. Changes nothing. Calls block; any thread.
#include "engine/job/archive/archive.h"
#include "engine/query/compiled/compiled_job.h"
#include "engine/query/state/keyed_state.h"
#include "engine/storage/control_log/control_state.h"

namespace foreshard {

struct SavedShard {
    std::uint32_t stage = 0;
    FrameNo lastN = 0;
    FrameNo outputN = 0;  // the newest frame with outputs
};

class SavedPartition {
public:
    // Borrows the disk, which has the directory's repository.
    static Result<SavedPartition> open(Disk& disk, const DataDirectory& data);

    Disk& disk() const { return *disk_; }
    const DataDirectory& data() const { return data_; }
    const ControlState& control() const { return control_; }
    const SourcePosition& position() const { return position_; }
    const std::optional<Archive>& archive() const { return archive_; }

    // kBusy: a shard is being split or merged. kGap: frames after a checkpoint are missing.
    Status checkComplete() const;
    // Fills the empty `state`, without the rows in row files. `pending` receives the outputs that
    // may be unconfirmed, as a checkpoint stores them. REQUIRES: checkComplete().ok().
    Result<SavedShard> load(const CompiledJob& job, ShardId shard, KeyedState& state,
                            Bytes* pending = nullptr) const;
    // The newest frame whose outputs the shard cannot send again.
    Result<FrameNo> confirmedN(ShardId shard) const;

private:
    SavedPartition(Disk& disk, DataDirectory data) : disk_(&disk), data_(std::move(data)) {}
    FrameNo savedN(ShardId shard) const;

    Disk* disk_;
    DataDirectory data_;
    ControlState control_;
    std::optional<Archive> archive_;  // nothing: the directory has no shards
    SourcePosition position_;
    std::map<ShardId, std::vector<FrameEntry>> frames_;  // after the newest checkpoints
};

}  // namespace foreshard
