#pragma once
// Rewrites a plan so that each partition can run it on its share of the input. Pure.
#include "engine/common/base/result.h"
#include "engine/query/pipeline/plan.h"

#include <span>

namespace foreshard::sql {

// Rows of a source table with equal values in these columns are in the same partition.
struct TablePartitioning {
    ColumnList columns = {};  // empty: unknown
    std::string scheme = {};  // tables with the same scheme put equal values in the same partition
};

// Adds a shuffle before each stage whose rows of one key may be in several partitions. `tables`
// may be shorter than Plan::sources. kUnsupported: the result has too many stages.
Result<Plan> partitionPlan(Plan plan, std::span<const TablePartitioning> tables = {});

// Reverses partitionPlan(). A job keeps its plan when its partitions change, because a later
// planner may compile the same SQL into other stages.
Plan withoutShuffles(Plan plan);
// The same for an encoded plan. An empty one stays empty.
Result<std::string> withoutShuffles(const std::string& encoded);

// Where partitionPlan() puts the state of one stage of the original plan.
struct StagePlacement {
    std::size_t stage = 0;  // in the partitioned plan
    // The positions within the stage's key whose hash selects the partition. Nothing: no shuffle
    // places the keys.
    std::optional<ColumnList> byKey = {};
    // The same as columns of the stage's output. Nothing: the output lacks one of them.
    std::optional<ColumnList> byOutput = {};
    // The columns of the output whose hash selects the slot, if the output has them all.
    std::optional<ColumnList> slotColumns = {};
};
// One for each stage. REQUIRES: `plan` has no shuffle, and no table declares a partitioning.
std::vector<StagePlacement> placementsOf(const Plan& plan);

bool hasShuffle(const Plan& plan);
// Equal for plans whose partitions can exchange rows and state. Never 0.
std::uint64_t hashOfPlan(Plan plan, std::uint32_t partitions);

}  // namespace foreshard::sql
