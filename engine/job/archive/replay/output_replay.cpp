#include "engine/job/archive/replay/output_replay.h"

#include "engine/job/archive/tracing/lineage.h"
#include "engine/job/archive/replay/stage_replay.h"
#include "engine/job/archive/table_builder.h"
#include "engine/storage/checkpoint/checkpoint_store.h"
#include "engine/query/state/keyed_state.h"

#include <limits>

namespace foreshard {
namespace {

OutputBatch outputBatchOf(ShardId shard, FrameNo n, PackedOutput output)
{
    OutputBatch batch;
    batch.shard = shard;
    batch.n = n;
    batch.rows = output.rows;
    batch.packed = std::move(output.packed);
    return batch;
}

}  // namespace

FrameNo OutputReplay::lastOf(ShardId shard) const
{
    if (known_.assignment.ended.contains(shard)) return std::numeric_limits<FrameNo>::max();
    const CheckpointInfo* const newest = known_.checkpoints.newest(shard);
    return newest == nullptr ? 0 : newest->n;
}

Status OutputReplay::checkFrames(const Archive& archive) const
{
    // A later stage needs only its own frames, but nothing says where those of a merged shard end.
    const auto isOfStage = [this](const auto& one) { return one.second.stage == stage_; };
    const bool needsAll = stage_ == 0 || std::ranges::any_of(known_.assignment.ended, isOfStage);
    const std::set<ShardId> ofStage = shardsOfStage(known_.assignment, stage_);
    const auto counts = [&](ShardId id) { return stage_ == 0 || ofStage.contains(id); };
    bool whole = (!needsAll || archive.replaysFromStart()) && archive.endHolds().ok();
    for (const CatalogSegment& segment : archive.catalog().segments())
        if (segment.isExpired
            && std::ranges::any_of(segment.summary.runs, counts, &FrameRun::shard))
            whole = false;
    std::map<ShardId, FrameNo> last;
    FS_TRY_STATUS(archive.catalog().forEachInOrder({}, [&](const FrameEntry& frame) {
        whole = whole && (!counts(frame.shard) || frame.n == ++last[frame.shard]);
        return Status{};
    }));
    for (const auto& [id, shard] : known_.assignment.shards)
        whole = whole && (!counts(id) || last[id] >= lastOf(id));
    if (whole) return {};
    if (archive.begin() == 0 && !archive.replaysFromStart())
        return Error{Errc::kGap,
                     "not all outputs can be regenerated: the rows between stages were deleted by "
                     "retention: `foreshard run --reprocess` recomputes them and the outputs"};
    return Error{Errc::kGap,
                 "not all outputs can be regenerated: records were deleted by retention or lost: "
                 "--from-checkpoints writes the results to sqlite: or postgres: tables"};
}

Status OutputReplay::all(const Archive& archive, const Take& take, WorkCount& work) const
{
    const std::set<ShardId> ofStage = shardsOfStage(known_.assignment, stage_);
    const auto isNeeded = [&](const FrameEntry& frame) {
        if (stage_ > 0 && !ofStage.contains(frame.shard)) return false;
        const auto owner = known_.assignment.shards.find(frame.shard);
        // Another shard may have saved what this one had at its seam.
        const bool passedOn =
            owner != known_.assignment.shards.end() && frame.epoch < owner->second.slotsSince;
        return frame.n <= lastOf(frame.shard) || passedOn;
    };
    std::uint64_t bytes = 0;
    FS_TRY_STATUS(archive.catalog().forEachFrame({}, [&](const FrameEntry& frame) {
        if (isNeeded(frame)) bytes += frame.place.size;
    }));
    work.expect(bytes);
    Lineage lineage(known_.assignment,
                    [this] { return std::make_unique<KeyedState>(job_.keyed()); });
    return archive.catalog().forEachInOrder({}, [&](const FrameEntry& entry) -> Status {
        if (!isNeeded(entry)) return {};
        FS_TRY(const Frame frame, archive.read(entry));
        KeyedState& state = lineage.stateAt(entry.shard, entry.epoch);
        FS_TRY(PackedOutput output, job_.replayFrame(state, stage_, frame, archive.deadOffsets()));
        if (output.rows > 0 && entry.n <= lastOf(entry.shard))
            FS_TRY_STATUS(take(outputBatchOf(entry.shard, entry.n, std::move(output))));
        work.did(entry.place.size);
        return {};
    });
}

Status OutputReplay::checkSettled() const
{
    for (const auto& [id, shard] : known_.assignment.shards)
        if (!isThroughSeam(known_, shard) || !isBorn(known_, shard))
            return Error{Errc::kBusy,
                         "the checkpoints do not contain each key exactly once: the engine stopped "
                         "during a split or merge of "
                             + nameOf(id)
                             + ": omit --from-checkpoints, or restore the sink from a backup"};
    return {};
}

Status OutputReplay::results(Disk& disk, const DataDirectory& dataDirectory,
                             const OutputLayout& layout, const Take& take) const
{
    for (const auto& [id, shard] : known_.assignment.shards) {
        const CheckpointInfo* const newest = known_.checkpoints.newest(id);
        if (newest == nullptr || shard.stage != stage_) continue;
        KeyedState state(job_.keyed());
        const auto load = [&state](const CheckpointData& data) { return state.load(data.state); };
        // The keys of a shard that ends are in the other one's checkpoint.
        if (!shard.into.there())
            for (const CheckpointInfo& info : known_.checkpoints.chain(id, newest->id))
                FS_TRY_STATUS(CheckpointStore::read(disk, dataDirectory, info, load));
        KeyedState all(job_.keyed());
        for (const SpilledRows& rows : state.finalRows().spilled())
            FS_TRY_STATUS(loadSpilledRows(disk, dataDirectory, rows, all));
        all.finalRows().unite(state.finalRows());
        state.finalRows() = std::move(all.finalRows());
        const Offset last = std::max<Offset>(newest->offset, 1) - 1;
        FS_TRY(PackedOutput output, job_.resultsForSink(state, stage_, layout, last));
        FS_TRY_STATUS(take(outputBatchOf(id, newest->n, std::move(output))));
    }
    return {};
}

}  // namespace foreshard
