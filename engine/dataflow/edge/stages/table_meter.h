#pragma once
// TableMeter describes the source tables of a SQL job, with their counts and rates. Pure.
#include "engine/common/model/status/source_snapshot.h"
#include "engine/dataflow/edge/block_cutter.h"
#include "engine/dataflow/edge/stages/stage_progress.h"
#include "engine/query/pipeline/pushed_sources.h"

#include <deque>

namespace foreshard {

struct TimeRules;

// Adds the block's value errors, and its counts if the plan stores such.
void addCounts(const sql::Plan& plan, const CutBlock& block, StageProgress& progress);

class TableMeter {
public:
    TableMeter(const sql::Plan& plan, const StreamSchema& schema, const TimeRules& rules);

    const std::vector<TableSnapshot>& measure(Instant now, std::vector<TableCounts> counts);
    // Call this before measure(). `needed` is the round that holds the rows so far, and `ended` the
    // newest one that has released its results. `appliedN` gives a shard's newest applied frame.
    void settle(const StageProgress& progress, std::uint64_t needed, std::uint64_t ended,
                const std::function<FrameNo(ShardId)>& appliedN);
    // False until the results of the first block are released, even if that has only seeds.
    bool hasSettledBlock() const { return hasSettledBlock_; }

private:
    struct Unsettled {
        std::vector<TableCounts> counts;
        ProgressByShard shards;
        std::uint64_t round = 0;
    };

    std::vector<TableSnapshot> tables_;
    std::optional<Unsettled> unsettled_;
    bool hasSettledBlock_ = false;
    std::deque<std::pair<Instant, std::vector<TableCounts>>> marks_;
};

}  // namespace foreshard
