#include "engine/job/generation/saved_partition.h"

#include "engine/common/wire/codec.h"
#include "engine/dataflow/node/output_core.h"
#include "engine/storage/box/stored_frame.h"
#include "engine/storage/checkpoint/checkpoint_store.h"
#include "engine/storage/control_log/single_control_log.h"

namespace foreshard {
namespace {

Result<Frame> readSavedFrame(Disk& disk, const std::string& path, const FrameEntry& entry,
                             OpenSegment& segment)
{
    FS_TRY(const File* const file, segment.open(disk, path));
    FS_TRY(const Bytes sealed, readStoredFrame(*file, entry.place));
    Result<Frame> frame = decodeFrame(sealed);
    if (frame.ok() && frame->header.shard == entry.shard && frame->header.n == entry.n)
        return frame;
    return damagedSegment(
        path, entry.place.position,
        frame.ok() ? "a frame that does not match its index" : frame.error().message);
}

}  // namespace

Result<SavedPartition> SavedPartition::open(Disk& disk, const DataDirectory& data)
{
    SavedPartition saved(disk, data);
    FS_TRY(saved.control_, SingleControlLog::read(disk, data));
    FS_TRY(const auto boxes, disk.list(data.boxes()));
    if (boxes.empty() && saved.control_.checkpoints.all().empty()) return saved;
    FS_TRY(Archive archive, Archive::open(disk, data));
    FS_TRY_STATUS(archive.endHolds());
    if (archive.lastFrame()) {
        FS_TRY(const Frame last, archive.read(*archive.lastFrame()));
        saved.position_ = last.header.sourceAfter;
    }
    const auto floor = [&saved](ShardId shard) {
        return saved.control_.assignment.shards.contains(shard) ? saved.savedN(shard) : UINT64_MAX;
    };
    FS_TRY(const std::vector<FrameEntry> frames, archive.catalog().framesAfter(floor));
    for (const FrameEntry& frame : frames)
        saved.frames_[frame.shard].push_back(frame);
    saved.archive_ = std::move(archive);
    return saved;
}

FrameNo SavedPartition::savedN(ShardId shard) const
{
    const CheckpointInfo* const newest = control_.checkpoints.newest(shard);
    return newest == nullptr ? 0 : newest->n;
}

Result<FrameNo> SavedPartition::confirmedN(ShardId shard) const
{
    Bytes packed;
    if (const CheckpointInfo* const newest = control_.checkpoints.newest(shard))
        FS_TRY_STATUS(
            CheckpointStore::read(*disk_, data_, *newest, [&](const CheckpointData& part) {
                packed += part.outputs;
                return Status{};
            }));
    OutputCore outputs(SinkMode::kCommitted, 0);
    FS_TRY_STATUS(outputs.load(packed));
    return outputs.floor();
}

Status SavedPartition::checkComplete() const
{
    for (const auto& [shard, owner] : control_.assignment.shards) {
        if (!isSettled(control_, owner) || hasLostState(control_, owner))
            return Error{Errc::kBusy, nameOf(shard) + " was being split or merged"}.withAdvice(
                "save the job again after that has finished");
    }
    for (const auto& [shard, frames] : frames_) {
        FrameNo n = savedN(shard);
        for (const FrameEntry& frame : frames) {
            FS_TRY_STATUS(checkReaches(control_, frame, data_.controlLog()));
            if (frame.n == ++n) continue;
            return Error{Errc::kGap, nameOf(shard) + " lacks frame " + std::to_string(n)
                                         + ": its segment was deleted or lost"};
        }
    }
    return {};
}

Result<SavedShard> SavedPartition::load(const CompiledJob& job, ShardId shard, KeyedState& state,
                                        Bytes* pending) const
{
    SavedShard saved{control_.assignment.shards.at(shard).stage, savedN(shard)};
    Bytes packedOutputs;
    for (const CheckpointInfo& info : control_.checkpoints.chain(shard)) {
        packedOutputs.clear();
        FS_TRY_STATUS(CheckpointStore::read(*disk_, data_, info, [&](const CheckpointData& part) {
            packedOutputs += part.outputs;
            return state.load(part.state);
        }));
    }
    OutputCore outputs(SinkMode::kCommitted, 0);
    if (!packedOutputs.empty()) FS_TRY_STATUS(outputs.load(packedOutputs));
    saved.outputN = outputs.last();
    if (pending != nullptr) *pending = std::move(packedOutputs);
    const auto frames = frames_.find(shard);
    if (frames == frames_.end() || !archive_) return saved;
    OpenSegment segment;  // the archive's own are for one thread
    for (const FrameEntry& entry : frames->second) {
        FS_TRY(const Frame frame,
               readSavedFrame(*disk_, archive_->pathOf(entry.place), entry, segment));
        FS_TRY(const PackedOutput output,
               job.replayFrame(state, saved.stage, frame, archive_->deadOffsets()));
        saved.lastN = entry.n;
        if (output.rows == 0) continue;
        saved.outputN = entry.n;
        if (pending != nullptr) outputs.add(entry.n, output.rows, output.packed);
    }
    if (pending != nullptr) *pending = outputs.pack();
    return saved;
}

}  // namespace foreshard
