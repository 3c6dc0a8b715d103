#include "engine/query/pipeline/table/quotient_columns.h"

#include <algorithm>

namespace foreshard::sql {
namespace {

using QuotientMarks = std::vector<bool>;  // a column beyond the end is not marked

bool isMarkedQuotient(const QuotientMarks& marks, std::size_t column)
{
    return column < marks.size() && marks[column];
}

bool isQuotientScalar(const Scalar& scalar, const QuotientMarks& columns)
{
    // A declared scale makes the value exact again.
    if (scalar.type.kind != TypeKind::kNumeric || scalar.type.scale != kAnyScale) return false;
    if (scalar.kind == Scalar::Kind::kColumn)
        return isMarkedQuotient(columns, static_cast<std::size_t>(scalar.cell));
    if (scalar.kind != Scalar::Kind::kCall) return false;
    return scalar.text == "/" || scalar.text == "$pg_variance"
           || std::ranges::any_of(scalar.arguments, [&columns](const Scalar& argument) {
                  return isQuotientScalar(argument, columns);
              });
}

// Only a projection moves columns; the other steps append theirs.
QuotientMarks quotientsAfter(QuotientMarks marks, const std::vector<Step>& steps)
{
    for (const Step& step : steps) {
        const auto* const project = std::get_if<ProjectStep>(&step);
        if (project == nullptr) continue;
        const QuotientMarks before = std::exchange(marks, {});
        for (const Scalar& column : project->columns)
            marks.push_back(isQuotientScalar(column, before));
    }
    return marks;
}

QuotientMarks emittedQuotients(const Stage& stage, const std::vector<QuotientMarks>& earlier)
{
    const auto ofSide = [&](int side) {
        const auto input = std::ranges::find(stage.inputs, side, &StageInput::side);
        FS_CHECK(input != stage.inputs.end());
        QuotientMarks marks = quotientsAfter(
            input->fromSource ? QuotientMarks() : earlier[input->from], input->steps);
        marks.resize(input->columns.size());
        return marks;
    };
    QuotientMarks marks = ofSide(0);
    if (std::holds_alternative<JoinOperator>(stage.operation)) {
        marks.append_range(ofSide(1));
        marks.resize(stage.emitted.size());
    } else if (const auto* const group = std::get_if<GroupOperator>(&stage.operation)) {
        if (group->partial) return {};
        marks.assign(stage.emitted.size() - group->calls.size(), false);
        for (const Aggregation& call : group->calls)
            marks.push_back(call.function == "avg");
    } else if (!std::holds_alternative<PassOperator>(stage.operation)
               && !std::holds_alternative<TopOperator>(stage.operation)) {
        return {};
    }
    return marks;
}

}  // namespace

std::vector<bool> quotientColumns(const Plan& plan, std::size_t stage)
{
    FS_CHECK(stage < plan.stages.size());
    std::vector<QuotientMarks> all;
    for (const Stage& one : std::span(plan.stages).first(stage + 1))
        all.push_back(quotientsAfter(emittedQuotients(one, all), one.steps));
    all.back().resize(plan.stages[stage].columns.size());
    return std::move(all.back());
}

}  // namespace foreshard::sql
