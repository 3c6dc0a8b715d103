#include "engine/query/pipeline/operators/aggregation/sibling_groups.h"

#include "engine/query/pipeline/operators/aggregation/partial_groups.h"

#include <algorithm>

namespace foreshard::sql {
namespace {

using RowNumbers = std::vector<std::uint32_t>;

struct FilterAndProjection {
    const FilterStep* filter = nullptr;
    const ProjectStep* project = nullptr;
};

// Nothing unless the stage is an aggregate that can have siblings.
std::optional<FilterAndProjection> siblingStepsOf(const Stage& stage)
{
    if (stage.inputs.size() != 1 || !takesPreaggregatedRows(stage)) return std::nullopt;
    const StageInput& input = stage.inputs.front();
    if (input.timeColumn || input.isPortioned || std::get<GroupOperator>(stage.operation).window)
        return std::nullopt;
    FilterAndProjection steps;
    auto step = input.steps.begin();
    if (step != input.steps.end()) steps.filter = std::get_if<FilterStep>(&*step);
    if (steps.filter != nullptr) ++step;
    if (step != input.steps.end()) steps.project = std::get_if<ProjectStep>(&*step);
    if (steps.project != nullptr) ++step;
    return step == input.steps.end() ? std::optional(steps) : std::nullopt;
}

bool haveEqualRows(const StageInput& one, const StageInput& other)
{
    const auto projectionOf = [](const StageInput& input) {
        const auto* const project =
            input.steps.empty() ? nullptr : std::get_if<ProjectStep>(&input.steps.back());
        return project != nullptr ? std::optional(project->columns) : std::nullopt;
    };
    return one.fromSource == other.fromSource && one.from == other.from && one.key == other.key
           && projectionOf(one) == projectionOf(other);
}

// Returns the rows that any list has, and makes the lists refer to those.
RowNumbers uniteRowLists(std::span<RowNumbers> lists, std::size_t count)
{
    if (std::ranges::count(lists, count, &RowNumbers::size) > 0) return allRows(count);
    RowNumbers places(count);
    for (const RowNumbers& list : lists)
        for (const std::uint32_t row : list)
            places[row] = 1;
    RowNumbers united;
    for (std::uint32_t row = 0; row < count; ++row)
        if (std::exchange(places[row], static_cast<std::uint32_t>(united.size())) != 0)
            united.push_back(row);
    for (RowNumbers& list : lists)
        for (std::uint32_t& row : list)
            row = places[row];
    return united;
}

}  // namespace

Result<std::vector<SiblingGroups>> SiblingGroups::find(const Plan& plan)
{
    std::vector<SiblingGroups> all;
    for (std::size_t index = 0; index < plan.stages.size(); ++index) {
        const Stage& stage = plan.stages[index];
        const std::optional<FilterAndProjection> steps = siblingStepsOf(stage);
        if (!steps) continue;
        auto siblings = std::ranges::find_if(all, [&stage](const SiblingGroups& known) {
            return haveEqualRows(known.input(), stage.inputs.front());
        });
        if (siblings == all.end()) {
            siblings = all.emplace(all.end());
            FS_TRY(siblings->projection_, Selection::compile(nullptr, steps->project));
        }
        Member& member = siblings->members_.emplace_back(Member{index, &stage});
        if (steps->filter == nullptr) continue;
        FS_TRY(member.filter, Evaluator::compile(steps->filter->condition));
    }
    std::erase_if(all, [](const SiblingGroups& one) { return one.members_.size() < 2; });
    return all;
}

void SiblingGroups::prepare(const RowBatch& rows, const Take& take) const
{
    constexpr std::size_t kRowsMin = 4096;
    if (rows.size() < kRowsMin) return;
    ValueContext shared;
    std::vector<RowNumbers> kept;
    kept.reserve(members_.size());
    for (const Member& member : members_)
        kept.push_back(member.filter ? member.filter->matches(rows, shared) : allRows(rows.size()));
    // A filter may guard the projection, so a row that no stage wants is not projected.
    RowBatch projected = rows.select(uniteRowLists(kept, rows.size()));
    projection_->run(projected, shared);
    if (shared.replacedValues().count > 0) return;
    RowGroups groups(projected.size());
    for (const std::size_t column : input().key)
        groups.divideBy(projected.columns[column]);
    for (std::size_t i = 0; i < members_.size(); ++i) {
        ValueContext values;
        std::optional<RowBatch> partials =
            partialRowsOf(*members_[i].stage, projected, {groups, kept[i]}, values);
        take({members_[i].index, partials ? std::move(*partials) : projected.select(kept[i]),
              kept[i].size()});
    }
}

}  // namespace foreshard::sql
