#pragma once
// Where the rows of a star join go. The stage has a few buckets, each in one slot. Facts and the
// divided table go to the bucket of their key, and every bucket gets a copy of the other tables.
#include "engine/common/model/stage_slots.h"
#include "engine/query/pipeline/plan.h"
#include "engine/query/pipeline/row_batch.h"

namespace foreshard::sql {

// Null for any other stage.
inline const StarJoinOperator* starJoinOf(const Stage& stage)
{
    return std::get_if<StarJoinOperator>(&stage.operation);
}
inline bool isJoinStage(const Stage& stage)
{
    return starJoinOf(stage) != nullptr || std::holds_alternative<JoinOperator>(stage.operation);
}

// The first input of a side. REQUIRES: the stage has that side.
const StageInput& inputOfSide(const Stage& stage, std::size_t side);
// Where a side's columns begin among those that a join emits.
std::size_t firstColumnOfSide(const Stage& stage, std::size_t side);
// How many slots get each row of the input.
std::uint32_t copiesOfInput(const Stage& stage, const StageInput& input);

// The buckets are evenly spaced, so that shards of equal size get equally many.
std::uint32_t slotOfBucket(const StarJoinOperator& star, std::uint32_t bucket, SlotRange slots);
std::uint32_t bucketOfSlot(const StarJoinOperator& star, std::uint32_t slot, SlotRange slots);

// Sets the slots of an input's rows by their key, in any stage. Repeats the rows of a copied table.
void routeByKey(RowBatch& rows, const Stage& stage, const StageInput& input, SlotRange slots);

}  // namespace foreshard::sql
