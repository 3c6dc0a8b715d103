#include "engine/job/archive/stage_replay.h"

#include "engine/query/pipeline/packed_row.h"
#include "engine/query/pipeline/stage/compiled_stage.h"
#include "engine/query/pipeline/stage/pipeline_operator.h"

namespace foreshard {
namespace {

void dropRowsOfSlots(sql::StageFrame& frame, const KeyFilter& gone)
{
    Bytes key;
    for (sql::RowBatch& input : frame.inputs) {
        std::vector<std::uint32_t> kept = sql::allRows(input.size());
        std::erase_if(kept, [&](std::uint32_t row) {
            sql::beginKey(key, input.slots[row], 0);
            return gone(key);
        });
        input = input.select(kept);
    }
}

}  // namespace

std::set<ShardId> shardsOfStage(const AssignmentState& assignment, std::uint32_t stage)
{
    std::set<ShardId> shards;
    for (const auto* all : {&assignment.shards, &assignment.ended})
        for (const auto& [id, shard] : *all)
            if (shard.stage == stage) shards.insert(id);
    return shards;
}

Status replayStage(KeyedState& state, std::uint32_t stage,
                   std::span<const ShardReplay::Pending> frames, const Archive& archive,
                   WorkCount& work)
{
    const sql::CompiledStage& compiled = sql::pipelineOf(state.keyed())->compiled(stage);
    FrameHeader time;
    time.eventTimeMs = kNoTime;
    time.timers = UINT32_MAX;
    for (std::size_t i = 0; i < frames.size(); ++i) {
        const FrameEntry& entry = *frames[i].frame;
        FS_TRY(Frame frame, archive.read(entry));
        work.did(entry.place.size);
        sql::StageFrame rows;
        FS_TRY_STATUS(sql::decodeStageFrame(frame.records, compiled.stage(), rows));
        if (frames[i].gone) dropRowsOfSlots(rows, frames[i].gone);
        frame.header.timers = 0;
        compiled.run(state, std::move(rows), frame.header);
        time.eventTimeMs = std::max(time.eventTimeMs, frame.header.eventTimeMs);
        if (i + 1 < frames.size() && frames[i + 1].frame->batch == entry.batch) continue;
        while (EntryStore(state).nextDue(time.eventTimeMs) != nullptr)
            compiled.run(state, {{}, kNoTime, time.eventTimeMs}, time);
    }
    return {};
}

}  // namespace foreshard
