#include "engine/dataflow/edge/stages/late_records.h"

#include "engine/query/pipeline/steps/failed_rows.h"

#include <algorithm>

namespace foreshard {
namespace {

// Whether the input's time column is the unchanged event time of a table without retractions.
bool hasTimeOfRecord(const sql::Plan& plan, const sql::StageInput& input)
{
    if (!input.fromSource || input.isSeed || !input.timeColumn || input.clock != sql::Clock::kEvent)
        return false;
    const sql::SourceTable& table = plan.sources[input.from];
    if (table.envelope != sql::Envelope::kNone) return false;
    sql::ColumnList times;
    if (table.timeColumn) times.push_back(*table.timeColumn);
    const sql::Scalar* computed = table.time ? &*table.time : nullptr;
    // The other steps only append columns.
    for (const sql::Step& step : input.steps) {
        const auto* const project = std::get_if<sql::ProjectStep>(&step);
        if (project == nullptr) continue;
        sql::ColumnList projected;
        for (std::size_t i = 0; i < project->columns.size(); ++i) {
            const sql::Scalar& value = project->columns[i];
            const bool isCopy =
                value.kind == sql::Scalar::Kind::kColumn
                && std::ranges::contains(times, static_cast<std::size_t>(value.cell));
            if (isCopy || (computed != nullptr && value == *computed)) projected.push_back(i);
        }
        times = std::move(projected);
        computed = nullptr;
    }
    return std::ranges::contains(times, *input.timeColumn);
}

}  // namespace

bool LateRecords::appliesTo(const sql::Plan& plan, const sql::Stage& stage)
{
    const auto* const group = std::get_if<sql::GroupOperator>(&stage.operation);
    const bool dropsLateRows = group != nullptr
                                   ? group->window && !group->partial
                                   : std::holds_alternative<sql::OverOperator>(stage.operation);
    return dropsLateRows && std::ranges::any_of(stage.inputs, [&](const sql::StageInput& input) {
               return hasTimeOfRecord(plan, input);
           });
}

LateRecords::LateRecords(const sql::Plan& plan, const sql::Stage& stage,
                         const RecordColumns& records, std::vector<std::int64_t> limitsMs)
    : stage_(&stage), records_(&records), limitsMs_(std::move(limitsMs))
{
    FS_CHECK(appliesTo(plan, stage) && limitsMs_.size() == stage.inputs.size());
    for (std::size_t i = 0; i < limitsMs_.size(); ++i)
        if (!hasTimeOfRecord(plan, stage.inputs[i])) limitsMs_[i] = kNoTime;
    const auto* const group = std::get_if<sql::GroupOperator>(&stage.operation);
    if (group != nullptr && group->window && group->window->everyMs > 0)
        windows_.emplace(*group->window);
}

// The operator's watermark at a row is never lower than the one here.
bool LateRecords::contains(std::size_t record) const
{
    if (isEmpty()) return false;
    const std::int64_t ms = records_->timeOf(record);
    if (ms >= records_->streamTimes[record] || !isEventTime(ms)) return false;
    bool isRead = false;
    for (std::size_t i = 0; i < limitsMs_.size(); ++i) {
        const sql::StageInput& input = stage_->inputs[i];
        if (!input.fromSource || input.isSeed || input.from != records_->sources[record]) continue;
        const std::int64_t streamMs = std::min(records_->streamTimes[record], limitsMs_[i]);
        if (!isEventTime(streamMs)) return false;
        const std::int64_t watermarkMs = streamMs - input.delayMs;
        if (ms >= watermarkMs) return false;
        if (windows_ && windows_->startOf(windows_->endAfter(watermarkMs)) <= ms) return false;
        isRead = true;
    }
    return isRead;
}

void LateRecords::mark(sql::RowBatch& rows) const
{
    if (isEmpty()) return;
    for (std::size_t row = 0; row < rows.size(); ++row)
        if (contains(rows.origins[row] - records_->firstOffset))
            rows.slots.set(row, sql::kLateSlot);
}

}  // namespace foreshard
