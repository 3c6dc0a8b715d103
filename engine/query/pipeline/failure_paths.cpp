#include "engine/query/pipeline/failure_paths.h"

#include "engine/common/base/overloaded.h"

#include <algorithm>
#include <array>

namespace foreshard::sql {
namespace {

bool isTotalCall(const Scalar& call)
{
    constexpr auto kTotal = std::to_array<std::string_view>(
        {"and", "or", "not", "case", "coalesce", "nullif", "greatest", "least", "in", "is_null",
         "is_true", "is_distinct", "=", "<>", "<", "<=", ">", ">="});
    if (std::ranges::contains(kTotal, call.text)) return true;
    if (call.text != "cast" || call.arguments.empty()) return false;
    const DataType from = call.arguments.front().type;
    return from.isNumber() && from.kind != TypeKind::kDouble
           && (call.type.kind == TypeKind::kNumeric
               || (call.type.kind == TypeKind::kDouble && !from.isText()));
}

bool scalarMayFail(const Scalar& scalar)
{
    if (scalar.kind != Scalar::Kind::kCall || scalar.text == kTryCall) return false;
    return !isTotalCall(scalar) || std::ranges::any_of(scalar.arguments, scalarMayFail);
}

bool hasTryCall(const Scalar& scalar)
{
    return scalar.kind == Scalar::Kind::kCall
           && (scalar.text == kTryCall || std::ranges::any_of(scalar.arguments, hasTryCall));
}

using ScalarTest = bool (*)(const Scalar&);

// UNNEST and a lookup may fail by themselves.
bool anyInSteps(const std::vector<Step>& steps, ScalarTest test)
{
    const Overloaded inStep{
        [test](const FilterStep& one) { return test(one.condition); },
        [test](const ProjectStep& one) { return std::ranges::any_of(one.columns, test); },
        [](const UnnestStep&) { return true; },
        [](const LookupStep&) { return true; },
        [](const WindowStep&) { return false; },
        [](const ArrivalStep&) { return false; }};
    return std::ranges::any_of(steps, [&](const Step& step) { return std::visit(inStep, step); });
}

bool anyOnNode(const Stage& stage, ScalarTest test)
{
    const auto* const join = std::get_if<JoinOperator>(&stage.operation);
    return (join != nullptr && join->condition && test(*join->condition))
           || anyInSteps(stage.steps, test);
}

}  // namespace

bool failsOnRejectedRows(const Plan& plan, const SourceTable& table)
{
    return plan.onError == OnError::kFail && !table.skipsRejected && !table.rules;
}

bool mayFailOnNode(const Stage& stage) { return anyOnNode(stage, scalarMayFail); }

bool mayTolerateOnNode(const Plan& plan, const Stage& stage)
{
    return anyOnNode(stage, hasTryCall) || (!plan.failsOnErrors() && mayFailOnNode(stage));
}

bool mayReceiveFailures(const Plan& plan, std::size_t stage)
{
    if (!plan.failsOnErrors()) return false;
    const Upstream upstream = upstreamOf(plan, stage);
    const auto inputMayFail = [](const StageInput& input) {
        return anyInSteps(input.steps, scalarMayFail);
    };
    return std::ranges::any_of(
               upstream.tables,
               [&plan](std::size_t i) { return failsOnRejectedRows(plan, plan.sources[i]); })
           || std::ranges::any_of(upstream.stages, [&](std::size_t i) {
                  const Stage& one = plan.stages[i];
                  return mayFailOnNode(one) || std::holds_alternative<GroupOperator>(one.operation)
                         || std::ranges::any_of(one.inputs, inputMayFail);
              });
}

Upstream upstreamOf(const Plan& plan, std::size_t stage)
{
    FS_CHECK(stage < plan.stages.size());
    Upstream all{{stage}, {}};
    for (std::size_t i = stage + 1; i-- > 0;) {
        if (!all.stages.contains(i)) continue;
        for (const StageInput& input : plan.stages[i].inputs)
            if (!input.isSeed) (input.fromSource ? all.tables : all.stages).insert(input.from);
    }
    return all;
}

std::uint64_t toleratedRows(const Plan& plan, std::size_t stage,
                            std::span<const StageFigures> figures,
                            std::span<const std::uint64_t> rejected)
{
    const Upstream upstream = upstreamOf(plan, stage);
    std::uint64_t rows = 0;
    for (const std::size_t i : upstream.stages)
        if (i < figures.size()) rows += figures[i].valueErrors;
    for (const std::size_t i : upstream.tables)
        if (i < rejected.size() && !failsOnRejectedRows(plan, plan.sources[i])) rows += rejected[i];
    return rows;
}

std::uint64_t lateRowsBefore(const Plan& plan, std::size_t stage,
                             std::span<const StageFigures> figures)
{
    std::uint64_t rows = 0;
    for (const std::size_t i : upstreamOf(plan, stage).stages)
        if (i < figures.size()) rows += figures[i].late;
    return rows;
}

}  // namespace foreshard::sql
