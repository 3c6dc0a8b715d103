#pragma once
// The outputs of a data directory once more, up to the newest checkpoint of each shard: an engine
// that starts there sends what follows. No engine may run on it meanwhile. Of one thread.
#include "engine/job/archive/archive.h"
#include "engine/query/compiled/compiled_job.h"
#include "engine/storage/control_log/control_state.h"
#include "engine/common/model/rows/output.h"
#include "engine/common/model/rows/output_layout.h"

namespace foreshard {

class OutputReplay {
public:
    // Gets shard, n, rows and packed; its error ends the replay.
    using Take = std::function<Status(OutputBatch)>;

    // Borrows both. Only the outputs of `stage` are regenerated.
    OutputReplay(const CompiledJob& job, const ControlState& known, std::uint32_t stage = 0)
        : job_(job), known_(known), stage_(stage)
    {
    }

    // kGap: frames are gone that all() needs.
    Status checkFrames(const Archive& archive) const;
    // Every output as it was, byte for byte, through all splits and merges. `work` counts bytes.
    Status all(const Archive& archive, const Take& take, WorkCount& work) const;

    // kBusy: a split or merge is under way, so that a key may be in two checkpoints or in none.
    Status checkSettled() const;
    // The results that the checkpoints hold, as one batch of each shard, which may have no rows.
    Status results(Disk& disk, const DataDirectory& dataDirectory, const OutputLayout& layout,
                   const Take& take) const;

private:
    // The last frame whose outputs are wanted.
    FrameNo lastOf(ShardId shard) const;

    const CompiledJob& job_;
    const ControlState& known_;
    std::uint32_t stage_;
};

}  // namespace foreshard
