#include "engine/dataflow/edge/box_ends.h"

#include "engine/dataflow/edge/stages/stage_progress.h"
#include "engine/storage/control_log/single_control_log.h"

#include <algorithm>

namespace foreshard {

Status reportBoxEnds(Disk& disk, const EdgeOptions& options, const BoxStore& boxes)
{
    if (!options.opened) return {};
    FS_TRY(const ControlState known, SingleControlLog::read(disk, options.dataDirectory));
    std::uint32_t stages = 0;
    for (const auto& [shard, owner] : known.assignment.shards)
        stages = std::max(stages, owner.stage);
    FS_TRY(StageProgress progress, decodeProgress(boxes.sourcePosition().stageProgress, stages));
    BoxEnds ends;
    for (const auto& [shard, owner] : known.assignment.shards) {
        const FrameNo n = boxes.core().lastAppended(shard);
        const FrameEntry* const newest = boxes.core().find(shard, n);
        ends.push_back({shard, n, newest == nullptr ? Epoch{} : newest->epoch,
                        progress.shards[shard].outputN});
    }
    return options.opened(ends);
}

}  // namespace foreshard
