#include "engine/query/pipeline/plan_check.h"

#include "engine/common/base/overloaded.h"

#include <algorithm>
#include <utility>

namespace foreshard::sql {
namespace {

// Each of these tells whether a part uses only the first `width` columns.
bool isWithin(std::size_t column, std::size_t width) { return column < width; }
bool isWithin(const SortKey& key, std::size_t width) { return key.column < width; }
bool isWithin(const Scalar& scalar, std::size_t width);
bool isWithin(const Aggregation& call, std::size_t width);

template <class T>
bool isWithin(const std::optional<T>& part, std::size_t width)
{
    return !part || isWithin(*part, width);
}

template <class T>
bool isWithin(const std::vector<T>& parts, std::size_t width)
{
    return std::ranges::all_of(parts, [width](const T& one) { return isWithin(one, width); });
}

bool isWithin(const Scalar& scalar, std::size_t width)
{
    if (scalar.kind == Scalar::Kind::kColumn) return static_cast<std::size_t>(scalar.cell) < width;
    return isWithin(scalar.arguments, width);
}

bool isWithin(const Aggregation& call, std::size_t width)
{
    return isWithin(call.arguments, width) && isWithin(call.filter, width);
}

// A number of columns; nothing for an inconsistent step or operator.
using RowWidth = std::optional<std::size_t>;

RowWidth widthIf(bool consistent, std::size_t width)
{
    return consistent ? RowWidth(width) : std::nullopt;
}

RowWidth widthAfter(const Step& step, std::size_t width)
{
    return std::visit(
        Overloaded{
            [=](const FilterStep& one) { return widthIf(isWithin(one.condition, width), width); },
            [=](const ProjectStep& one) {
                return widthIf(isWithin(one.columns, width), one.columns.size());
            },
            [=](const UnnestStep& one) {
                return widthIf(isWithin(one.array, width), width + (one.ordinal ? 2 : 1));
            },
            [=](const WindowStep& one) {
                return widthIf(
                    one.timeColumn < width && one.window.sizeMs > 0 && one.window.everyMs > 0,
                    width + 2);
            },
            [=](const ArrivalStep&) { return RowWidth(width + 1); },
            [=](const LookupStep& one) {
                const std::size_t both = width + one.columns.size();
                return widthIf(isWithin(one.keys, width) && isWithin(one.condition, both)
                                   && isWithin(one.keyColumns, one.columns.size())
                                   && one.keys.size() == one.keyColumns.size(),
                               both);
            }},
        step);
}

bool stepsFit(const Fields& before, const std::vector<Step>& steps, const Fields& after)
{
    RowWidth width = before.size();
    for (const Step& step : steps)
        if (width) width = widthAfter(step, *width);
    return width == after.size();
}

RowWidth groupWidth(const GroupOperator& group, const StageInput& input)
{
    const std::optional<WindowSpec>& window = group.window;
    const std::size_t partialWidth = input.key.size() + (window ? 3 : 2);
    const Fields& columns = input.columns;
    if (window && (!input.timeColumn || window->sizeMs <= 0 || window->everyMs < 0)) return {};
    if (group.merges
        && (group.partial || columns.size() != partialWidth || !columns.back().type.isText()
            || columns[partialWidth - 2].type.isText()))
        return {};
    return widthIf(
        isWithin(group.calls, group.argumentsIn(columns).size()),
        group.partial ? partialWidth : input.key.size() + (window ? 2 : 0) + group.calls.size());
}

RowWidth emittedWidth(const Operator& operation, const StageInput& left, const StageInput* right)
{
    const std::size_t width = left.columns.size();
    if (std::holds_alternative<JoinOperator>(operation) != (right != nullptr)) return {};
    return std::visit(
        Overloaded{[&](const PassOperator&) { return RowWidth(width); },
                   [&](const UpsertOperator&) { return RowWidth(width); },
                   [&](const GroupOperator& one) { return groupWidth(one, left); },
                   [&](const JoinOperator& one) {
                       const std::size_t both = width + right->columns.size();
                       return widthIf(
                           isWithin(one.condition, both) && left.key.size() == right->key.size(),
                           one.kind >= JoinKind::kSemi ? width : both);
                   },
                   [&](const TopOperator& one) {
                       return widthIf(isWithin(one.order, width), width + (one.emitsRank ? 1 : 0));
                   },
                   [&](const OverOperator& one) {
                       return widthIf(isWithin(one.order, width) && isWithin(one.calls, width),
                                      width + one.calls.size());
                   }},
        operation);
}

const char* problemOfStage(const Plan& plan, std::size_t index)
{
    const Stage& stage = plan.stages[index];
    std::array<const StageInput*, 2> sides{};
    for (const StageInput& input : stage.inputs) {
        if (input.from >= (input.fromSource ? plan.sources.size() : index) || input.side > 1)
            return "an input does not exist";
        const Fields& from =
            input.fromSource ? plan.sources[input.from].columns : plan.stages[input.from].columns;
        const std::size_t width = input.columns.size();
        const StageInput* const other = std::exchange(sides[input.side], &input);
        if (!stepsFit(from, input.steps, input.columns) || !isWithin(input.key, width)
            || !isWithin(input.timeColumn, width)
            || (other != nullptr && other->columns.size() != width))
            return "an input does not match its columns";
    }
    if (sides[0] == nullptr
        || emittedWidth(stage.operation, *sides[0], sides[1]) != stage.emitted.size())
        return "the operator does not match its columns";
    if (!stepsFit(stage.emitted, stage.steps, stage.columns))
        return "a step does not match its columns";
    if (!isWithin(stage.output, plan.outputs.size())
        || (stage.output && plan.outputs[*stage.output].columns.size() != stage.columns.size()))
        return "the output does not match its columns";
    if (!isWithin(stage.shuffle.value_or(ColumnList{}), stage.columns.size())
        || (stage.shuffle && stage.output))
        return "the shuffle does not match its columns";
    return nullptr;
}

}  // namespace

std::string problemOfPlan(const Plan& plan)
{
    if (plan.stages.empty() || plan.stages.size() > Plan::kStagesMax)
        return "it must have 1 to 32 stages";
    for (const SourceTable& table : plan.sources) {
        const std::size_t width = table.columns.size();
        if (!isWithin(table.required, width) || !isWithin(table.primaryKey, width)
            || !isWithin(table.timeColumn, width))
            return "table " + table.name + " lacks a column";
    }
    for (const Output& output : plan.outputs)
        if (!isWithin(output.primaryKey, output.columns.size()))
            return "output " + output.name + " lacks a column";
    for (std::size_t i = 0; i < plan.stages.size(); ++i)
        if (const char* problem = problemOfStage(plan, i))
            return "in stage " + plan.stages[i].name + ", " + problem;
    return {};
}

}  // namespace foreshard::sql
