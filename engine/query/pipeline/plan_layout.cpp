#include "engine/query/pipeline/plan_layout.h"

#include "engine/common/model/stage_slots.h"
#include "engine/query/pipeline/row_batch.h"

#include <algorithm>
#include <charconv>

namespace foreshard::sql {
namespace {

constexpr char kSlotsOption[] = "$slots";
constexpr char kBucketColumnsOption[] = "$bucket_columns";

// Of numbers that each end with a space. 0 if it is missing.
std::uint32_t listedNumber(std::string_view list, std::size_t index)
{
    for (; index > 0; --index)
        list.remove_prefix(std::min(list.find(' '), list.size() - 1) + 1);
    std::uint32_t number = 0;
    std::from_chars(list.begin(), list.end(), number);
    return number;
}

}  // namespace

bool hasPinnedSlots(const Plan& plan)
{
    return !plan.sources.empty() && plan.sources.front().options.contains(kSlotsOption);
}

SlotRange slotsOfPlanStage(const Plan& plan, std::size_t number)
{
    if (!hasPinnedSlots(plan))
        return slotsOfStage(static_cast<std::uint32_t>(number),
                            static_cast<std::uint32_t>(plan.stages.size()));
    if (number == 0) return {0, kSlotCount};
    const std::string& list = plan.sources.front().options.at(kSlotsOption);
    return {listedNumber(list, 2 * number - 2), listedNumber(list, 2 * number - 1)};
}

std::vector<SlotRange> slotsOfStages(const Plan& plan)
{
    std::vector<SlotRange> slots(plan.stages.size());
    for (std::size_t i = 0; i < slots.size(); ++i)
        slots[i] = slotsOfPlanStage(plan, i + 1);
    return slots;
}

void pinSlots(Plan& plan, const std::vector<SlotRange>& slots)
{
    for (SourceTable& table : plan.sources)
        table.options.erase(kSlotsOption);
    for (const SlotRange range : slots)
        for (const std::uint32_t number : {range.first, range.last})
            plan.sources.front().options[kSlotsOption] += std::to_string(number) + ' ';
}

ColumnList bucketColumnsOf(const SourceTable& table, std::size_t width)
{
    if (!table.primaryKey.empty()) return table.primaryKey;
    const auto pinned = table.options.find(kBucketColumnsOption);
    if (pinned == table.options.end()) return allColumns(width);
    return allColumns(std::min<std::size_t>(width, listedNumber(pinned->second, 0)));
}

void pinBucketColumns(SourceTable& table, std::size_t count)
{
    table.options[kBucketColumnsOption] = std::to_string(count);
}

}  // namespace foreshard::sql
