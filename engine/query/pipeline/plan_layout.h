#pragma once
// What a plan records so that its stored state stays in place when the job is edited: the slots of
// each stage, and the columns that select a changelog's bucket. FORMAT.md gives the form. Pure.
#include "engine/common/model/assignment.h"
#include "engine/query/pipeline/plan.h"

namespace foreshard::sql {

// Stages are numbered as in model/stage_slots.h. In an edited plan, stage 0 may have any slot.
SlotRange slotsOfPlanStage(const Plan& plan, std::size_t number);
// As Plan::stages.
std::vector<SlotRange> slotsOfStages(const Plan& plan);
bool hasPinnedSlots(const Plan& plan);
// One range for each stage. With none, the stages divide the slots equally.
void pinSlots(Plan& plan, const std::vector<SlotRange>& slots);

// The columns whose hash selects the bucket of a Debezium table's row. `width`: see
// declaredColumns().
ColumnList bucketColumnsOf(const SourceTable& table, std::size_t width);
// For a table without a key: only its first `count` columns select the bucket.
void pinBucketColumns(SourceTable& table, std::size_t count);

}  // namespace foreshard::sql
