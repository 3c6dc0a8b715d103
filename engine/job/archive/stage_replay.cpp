#include "engine/job/archive/stage_replay.h"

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

}  // namespace foreshard
