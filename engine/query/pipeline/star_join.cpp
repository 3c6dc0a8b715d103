#include "engine/query/pipeline/star_join.h"

#include "engine/common/base/check.h"
#include "engine/query/pipeline/packed_row.h"

#include <algorithm>

namespace foreshard::sql {

const StageInput& inputOfSide(const Stage& stage, std::size_t side)
{
    const auto found = std::ranges::find(stage.inputs, side, &StageInput::side);
    FS_CHECK(found != stage.inputs.end());
    return *found;
}

std::size_t firstColumnOfSide(const Stage& stage, std::size_t side)
{
    std::size_t first = 0;
    for (std::size_t earlier = 0; earlier < side; ++earlier)
        first += inputOfSide(stage, earlier).columns.size();
    return first;
}

std::uint32_t copiesOfInput(const Stage& stage, const StageInput& input)
{
    const StarJoinOperator* const star = starJoinOf(stage);
    const bool isCopied = star != nullptr && input.side != 0 && input.side != star->divided + 1;
    return isCopied ? star->buckets : 1;
}

std::uint32_t slotOfBucket(const StarJoinOperator& star, std::uint32_t bucket, SlotRange slots)
{
    return slots.first + (2 * bucket + 1) * (slots.last - slots.first) / (2 * star.buckets);
}

std::uint32_t bucketOfSlot(const StarJoinOperator& star, std::uint32_t slot, SlotRange slots)
{
    return (slot - slots.first) * star.buckets / (slots.last - slots.first);
}

void routeByKey(RowBatch& rows, const Stage& stage, const StageInput& input, SlotRange slots)
{
    const StarJoinOperator* const star = starJoinOf(stage);
    if (star == nullptr) return assignSlots(rows, input.key, slots.first, slots.last);
    std::vector<std::uint32_t> slotByBucket;
    slotByBucket.reserve(star->buckets);
    for (std::uint32_t bucket = 0; bucket < star->buckets; ++bucket)
        slotByBucket.push_back(slotOfBucket(*star, bucket, slots));
    if (copiesOfInput(stage, input) == 1) {
        assignSlots(rows, input.key, 0, star->buckets);
        for (std::uint32_t& slot : std::span(rows.slots.materialize(rows.size()), rows.size()))
            slot = slotByBucket[slot];
        return;
    }
    std::vector<std::uint32_t> repeated;
    for (std::uint32_t row = 0; row < rows.size(); ++row)
        repeated.insert(repeated.end(), star->buckets, row);
    rows = rows.select(repeated);
    std::uint32_t* const to = rows.slots.materialize(rows.size());
    for (std::size_t row = 0; row < rows.size(); ++row)
        to[row] = slotByBucket[row % star->buckets];
}

}  // namespace foreshard::sql
