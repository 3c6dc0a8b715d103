#include "engine/job/migration/sink_frames.h"

#include "engine/common/wire/little_endian.h"
#include "engine/storage/checkpoint/checkpoint_store.h"

namespace foreshard {
namespace {

// The newest frame with outputs, according to a checkpoint; 0: not known.
FrameNo lastOutputFrame(Disk& disk, const DataDirectory& data, const CheckpointInfo* checkpoint)
{
    if (checkpoint == nullptr) return 0;
    const Result<Bytes> outputs = CheckpointStore::loadOutputs(disk, data, *checkpoint);
    if (!outputs.ok()) return 0;
    NumberReader reader(*outputs);  // node/FORMAT.md
    reader.take<std::uint32_t>();   // version
    reader.take<std::uint32_t>();   // frames
    return reader.take<FrameNo>();
}

Error noRowsLeft(ShardId shard)
{
    return {Errc::kUnsupported,
            nameOf(shard)
                + " had outputs in data format 1 and has had no keys since the migration: "
                  "restore the sink from a backup, or use --from-checkpoints with sqlite: or "
                  "postgres:"};
}

}  // namespace

Result<std::map<ShardId, RaisedFrame>> framesToRaise(Disk& disk, const DataDirectory& data,
                                                     const ControlState& known,
                                                     const OutputReplay& replay,
                                                     const Archive& archive)
{
    std::map<ShardId, RaisedFrame> raised;
    if (!disk.readWhole(data.at(kMigratedMarker)).ok()) return raised;
    std::map<ShardId, FrameNo> lastWithRows;
    const auto note = [&lastWithRows](const OutputBatch& batch) {
        lastWithRows[batch.shard] = batch.n;
        return Status{};
    };
    WorkCount work;
    FS_TRY_STATUS(replay.all(archive, note, work));
    for (const auto& [id, shard] : known.assignment.shards) {
        const FrameNo expected = lastOutputFrame(disk, data, known.checkpoints.newest(id));
        if (expected <= lastWithRows[id]) continue;
        if (lastWithRows[id] == 0) return noRowsLeft(id);
        raised[id] = {lastWithRows[id], expected};
    }
    return raised;
}

}  // namespace foreshard
