#pragma once
// Backlog writes the earlier input of an edited job's new stages into the buffer box, as the edge
// would have. The engine applies these frames as after a crash. Calls block.
#include "engine/common/model/status/source_snapshot.h"
#include "engine/dataflow/edge/batch_core.h"
#include "engine/dataflow/edge/edge_options.h"
#include "engine/dataflow/edge/stages/stage_cutter.h"
#include "engine/dataflow/edge/stages/stage_progress.h"
#include "engine/job/edit/box_copy.h"
#include "engine/job/edit/edited_directory.h"

namespace foreshard {

class Backlog {
public:
    struct Start {
        const JobEdit& edit;
        const EdgeOptions& options;  // of the new job
        BoxCopy& box;
        std::vector<ShardAssignment> shards;  // the new ones last
        SourcePosition position;
        StageProgress progress;
        WallMillis nowMs = 0;
    };

    explicit Backlog(Start start) : at_(std::move(start)), batches_(at_.options.frameBytes) {}
    // Opens the lookup tables of the new stages. Comes before the other calls.
    Status open();

    // Rows that this stage of the new plan has emitted before.
    Status addOutputs(std::size_t stage, const sql::RowBatch& rows);
    // Parses the stored records of `data`, which has the new job and the copied batches. Adds the
    // numbers of applied and rejected records to `counts`.
    Status addRecords(Disk& disk, const DataDirectory& data, SourceSnapshot& counts,
                      const std::function<void(std::uint64_t percent)>& onProgress);
    // In place of addRecords(): reads the brokers again, up to the position of the old job.
    Status addSourceHistory(Disk& disk, const SourceHistory& history, SourceSnapshot& counts);
    Status finish();

private:
    // `read` gives nothing at the end.
    Status addBatches(const std::function<Result<std::optional<Source::Batch>>()>& read,
                      SourceSnapshot& counts);
    Routing routing(bool timed) const;
    Status append(CutBlock block, std::int64_t beforeMs);
    void advanceWatermarks(std::span<const std::int64_t> tableMs);

    Start at_;
    BatchCore batches_;
    StageCutter cutter_;
    std::map<ShardId, std::size_t> stageOf_;  // indexes into the plan
    std::vector<bool> holds_;                 // by stage: see RoundRules
};

}  // namespace foreshard
