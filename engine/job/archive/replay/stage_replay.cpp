#include "engine/job/archive/replay/stage_replay.h"

#include "engine/query/pipeline/output_mode.h"

#include <algorithm>

namespace foreshard {

std::set<ShardId> shardsOfStage(const AssignmentState& assignment, std::uint32_t stage)
{
    std::set<ShardId> shards;
    for (const auto* all : {&assignment.shards, &assignment.ended})
        for (const auto& [id, shard] : *all)
            if (shard.stage == stage) shards.insert(id);
    return shards;
}

Status replayStage(const CompiledJob& job, KeyedState& state, std::uint32_t stage,
                   std::span<const ShardReplay::Pending> frames, const Archive& archive,
                   WorkCount& work)
{
    FrameHeader last;
    last.eventTimeMs = kNoTime;
    for (std::size_t i = 0; i < frames.size(); ++i) {
        const FrameEntry& entry = *frames[i].frame;
        FS_TRY(const Frame frame, archive.read(entry));
        work.did(entry.place.size);
        FS_TRY_STATUS(job.replayState(state, stage, frame, {frames[i].gone}));
        last.eventTimeMs = std::max(last.eventTimeMs, frame.header.eventTimeMs);
        sql::setOutputMode(last,
                           std::max(sql::outputModeOf(last), sql::outputModeOf(frame.header)));
        if (i + 1 < frames.size() && frames[i + 1].frame->batch == entry.batch) continue;
        job.finishBatch(state, stage, last);
        sql::setOutputMode(last, sql::OutputMode::kDirect);
    }
    return {};
}

Result<std::optional<FrameHeader>> lastFrameOfStage(std::uint32_t stage, const Archive& archive,
                                                    const ControlState& known)
{
    const std::set<ShardId> shards = shardsOfStage(known.assignment, stage);
    const auto floor = [&](ShardId shard) -> FrameNo {
        if (!shards.contains(shard)) return UINT64_MAX;
        const CheckpointInfo* const newest = known.checkpoints.newest(shard);
        return newest == nullptr || newest->n == 0 ? 0 : newest->n - 1;
    };
    FrameEntry last;
    const auto keepLast = [&](const FrameEntry& one) {
        if (shards.contains(one.shard)
            && std::pair(one.batch, one.n) > std::pair(last.batch, last.n))
            last = one;
    };
    FS_TRY_STATUS(archive.catalog().forEachFrame(BoxCatalog::withFramesAfter(floor), keepLast));
    // Retention may have left only an earlier batch, whose mode no longer applies.
    if (last.n == 0 || last.batch < archive.firstBatch()) return std::optional<FrameHeader>();
    FS_TRY(const Frame frame, archive.read(last));
    return std::optional(frame.header);
}

Status finishStage(const CompiledJob& job, KeyedState& state, std::uint32_t stage,
                   const Archive& archive, const ControlState& known)
{
    FS_TRY(const std::optional<FrameHeader> last, lastFrameOfStage(stage, archive, known));
    if (last) job.finishBatch(state, stage, *last);
    return {};
}

}  // namespace foreshard
