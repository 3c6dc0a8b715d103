#include "engine/job/archive/row_deadlines.h"

#include "engine/query/pipeline/stage_snapshots.h"

namespace foreshard {
namespace {

RowDeadlines::Times timesInJoin(const sql::JoinOperator& join, std::size_t side, std::int64_t ms,
                                std::int64_t watermarkMs)
{
    // For each side, by how much a partner may be later.
    std::array<std::optional<std::int64_t>, 2> reach{join.upperMs};
    if (join.lowerMs) reach[1] = -*join.lowerMs;
    const auto lifeOf = [&](std::size_t i) -> std::optional<std::int64_t> {
        if (reach[i]) return *reach[i] + 1;
        return join.ttlMs > 0 ? std::optional(join.ttlMs) : std::nullopt;
    };
    RowDeadlines::Times times{ms};
    if (const auto life = lifeOf(side)) times.firstOutputMs = times.releaseMs = ms + *life;
    if (const auto other = lifeOf(1 - side); other && reach[side])
        times.isLate = ms + *reach[side] + *other <= watermarkMs;
    return times;
}

}  // namespace

const sql::WindowSpec* closingWindowOf(const sql::Stage& stage)
{
    const auto* const group = std::get_if<sql::GroupOperator>(&stage.operation);
    return group != nullptr && group->window && !group->partial ? &*group->window : nullptr;
}

RowDeadlines::RowDeadlines(const sql::Stage& stage) : stage_(stage)
{
    const sql::WindowSpec* const window = closingWindowOf(stage);
    if (window != nullptr && window->everyMs > 0) bounds_.emplace(*window);
}

RowDeadlines::Times RowDeadlines::of(const StoredRow& row) const
{
    const sql::StageInput& input = stage_.inputs[row.input];
    if (!input.timeColumn) return {};
    const std::int64_t ms = row.rows().columns[*input.timeColumn].millisAt(row.row);
    const std::int64_t watermarkMs = row.rows().watermarks[row.row];
    if (!isEventTime(ms)) return {};
    const auto* const join = std::get_if<sql::JoinOperator>(&stage_.operation);
    if (join != nullptr && !join->isTemporal)
        return timesInJoin(*join, input.side, ms, watermarkMs);
    if (!sql::holdsRowsByTime(stage_) || input.side > 0) return {ms};
    if (!bounds_) {
        const sql::WindowSpec* const session = closingWindowOf(stage_);
        const std::int64_t dueMs = ms + 1 + (session != nullptr ? session->sizeMs : 0);
        return {ms, ms < watermarkMs, dueMs, dueMs};
    }
    Times times{ms};
    for (auto end = bounds_->endAfter(ms); bounds_->startOf(end) <= ms;
         end = bounds_->endAfter(end)) {
        times.isLate = end <= watermarkMs;
        times.releaseMs = end;
        if (!times.isLate && times.firstOutputMs == kNoTime) times.firstOutputMs = end;
    }
    return times;
}

}  // namespace foreshard
