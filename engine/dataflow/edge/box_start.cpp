#include "engine/dataflow/edge/box_start.h"

#include "engine/storage/control_log/savepoints.h"
#include "engine/storage/control_log/single_control_log.h"

namespace foreshard {
namespace {

// Boxes are cut back to their last whole batch, but never to before what a checkpoint contains.
Status checkNothingIsMissing(const ManifestCore& manifest, const BoxStore& boxes,
                             const std::string& directory)
{
    const Offset end = boxes.sourcePosition().nextOffset;
    for (const CheckpointInfo& info : manifest.all()) {
        if (info.offset <= end) continue;
        return Error{Errc::kCorrupt,
                     "the buffer boxes in " + directory + " end at offset " + std::to_string(end)
                         + ", but a checkpoint of shard " + std::to_string(info.shard.value)
                         + " contains records up to " + std::to_string(info.offset)
                         + ": the end of a buffer box is damaged or lost: run `foreshard "
                           "verify`, and restore the file from a backup"};
    }
    return {};
}

}  // namespace

Result<StartedBoxes> startBoxes(Env& env, const DataDirectory& dataDirectory,
                                const BoxStore::Options& options)
{
    StartedBoxes started;
    FS_TRY(const ControlState known, SingleControlLog::read(env.disk, dataDirectory));
    const ManifestCore& manifest = known.checkpoints;
    const bool deletes = options.deletes();
    const auto truncated = [&](ShardId shard) {
        if (shard == kNoShard || known.assignment.ended.contains(shard))
            return BoxStore::kAllFrames;
        FrameNo n = manifest.truncatable(shard);
        // Control may be restoring any listed checkpoint; retention must wait for its decision.
        for (const CheckpointInfo& info : manifest.of(shard))
            if (deletes) n = std::min(n, info.n);
        return n;
    };
    FS_TRY(started.boxes, BoxStore::open(env, options, truncated));
    BoxStore& boxes = *started.boxes;
    boxes.retention().holds().set(frameHolds(known));
    FS_TRY_STATUS(checkNothingIsMissing(manifest, boxes, options.directory));
    for (const CheckpointInfo& info : manifest.all()) {
        if (info.state == CheckpointState::kInvalidated) continue;
        // The box has no frame behind the newest checkpoint: the shard's numbers go on from there.
        const bool gone = boxes.core().lastAppended(info.shard) < info.n;
        const CheckpointInfo* newest = manifest.newest(info.shard);
        if (gone && newest != nullptr && newest->id == info.id)
            boxes.startBehind(info.shard, info.n);
        started.backlog.startBehind(info.shard, info.n);
        started.shards.push_back(info.shard);
        boxes.saved(info.shard, info.n);
    }
    for (const auto& [shard, last] : known.assignment.ended) {
        boxes.truncate(shard, boxes.core().lastAppended(shard));
        boxes.saved(shard, boxes.core().lastAppended(shard));
    }
    started.backlog.start(boxes.core().bufferedBytes());
    return started;
}

Status checkControlLog(Disk& disk, const DataDirectory& dataDirectory, const BoxStore& boxes)
{
    FS_TRY(const ControlState known, SingleControlLog::read(disk, dataDirectory));
    const std::string log = dataDirectory.controlLog();
    for (const FrameEntry& frame : boxes.lastBatchFound())
        FS_TRY_STATUS(checkReaches(known, frame, log));
    for (const auto& [shard, owner] : known.assignment.shards) {
        const FrameEntry* newest = boxes.core().find(shard, boxes.core().lastAppended(shard));
        if (newest != nullptr) FS_TRY_STATUS(checkReaches(known, *newest, log));
    }
    return {};
}

}  // namespace foreshard
