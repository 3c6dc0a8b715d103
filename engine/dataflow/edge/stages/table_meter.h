#pragma once
// TableMeter describes the source tables of a SQL job, with their counts and rates. Pure.
#include "engine/common/model/source_snapshot.h"
#include "engine/dataflow/edge/block_cutter.h"
#include "engine/dataflow/edge/stages/stage_progress.h"
#include "engine/query/pipeline/plan.h"

#include <deque>

namespace foreshard {

struct TimeRules;

// Adds the block's value errors, and its counts if the plan stores such.
void addCounts(const sql::Plan& plan, const CutBlock& block, StageProgress& progress);

class TableMeter {
public:
    TableMeter(const sql::Plan& plan, const StreamSchema& schema, const TimeRules& rules);

    const std::vector<TableSnapshot>& measure(Instant now, std::vector<TableCounts> counts);

private:
    std::vector<TableSnapshot> tables_;
    std::deque<std::pair<Instant, std::vector<TableCounts>>> marks_;
};

}  // namespace foreshard
