#include "engine/query/pipeline/plan_check.h"

#include "engine/common/base/overloaded.h"
#include "engine/common/model/job/event_time.h"
#include "engine/common/model/job/time_zone.h"
#include "engine/query/pipeline/change_rows.h"
#include "engine/query/pipeline/plan_layout.h"
#include "engine/query/pipeline/row_batch.h"
#include "engine/query/pipeline/star_join.h"

#include <algorithm>
#include <utility>

namespace foreshard::sql {
namespace {

using RowKinds = std::vector<TypeKind>;
// Nothing for an inconsistent step or operator.
using CheckedRow = std::optional<RowKinds>;

template <class Typed>
RowKinds kindsOf(const std::vector<Typed>& items)
{
    RowKinds kinds(items.size());
    std::ranges::transform(items, kinds.begin(), [](const Typed& one) { return one.type.kind; });
    return kinds;
}

RowKinds kindsAt(const ColumnList& columns, const RowKinds& row)
{
    RowKinds kinds(columns.size());
    std::ranges::transform(columns, kinds.begin(), [&](std::size_t i) { return row.at(i); });
    return kinds;
}

RowKinds extended(RowKinds row, const RowKinds& more)
{
    for (const TypeKind kind : more)
        row.push_back(kind);
    return row;
}

CheckedRow rowIf(bool consistent, const RowKinds& row)
{
    return consistent ? CheckedRow(row) : std::nullopt;
}

bool isTimeKind(TypeKind kind) { return kind == TypeKind::kTimestamp || kind == TypeKind::kDate; }

// Far more than a query needs, but a sum over all stages cannot overflow.
bool isBoundedMs(std::int64_t ms)
{
    constexpr std::int64_t kLimitMs = std::int64_t{1} << 56U;
    return ms >= -kLimitMs && ms <= kLimitMs;
}

bool isValidWindow(const WindowSpec& window)
{
    constexpr std::int64_t kMonthsMax = 1200;
    if (window.everyMonths < 0 || window.everyMonths > window.sizeMonths
        || window.sizeMonths > kMonthsMax
        || (!window.cumulates && (window.everyMonths == 0) != (window.sizeMonths == 0))
        || (window.everyMs == 0 && (window.cumulates || window.followsCalendar()))
        || (!window.zone.empty() && !TimeZone::named(window.zone).ok()))
        return false;
    return window.sizeMs > 0 && window.sizeMs <= kSpanMaxMs && window.everyMs >= 0
           && window.everyMs <= kSpanMaxMs && isBoundedMs(window.offsetMs);
}

// Texts and 64-bit cells are stored apart, so an operation must not take one for the other.
// FunctionTable checks the arguments of all other calls.
bool hasMatchingArguments(const Scalar& call)
{
    static constexpr std::string_view kOfOneType[] = {
        "=", "<>", "<", "<=", ">", ">=", "in", "is_distinct", "nullif", "greatest", "least"};
    const std::vector<Scalar>& arguments = call.arguments;
    const bool connects = call.text == "and" || call.text == "or";
    const bool yieldsArgument =
        connects || call.text == "case" || call.text == "coalesce" || call.text == kTryCall;
    if (!yieldsArgument && std::ranges::count(kOfOneType, std::string_view(call.text)) == 0)
        return true;
    for (std::size_t i = 0; i < arguments.size(); ++i) {
        const bool tested =
            connects || (call.text == "case" && i % 2 == 0 && i + 1 < arguments.size());
        if (arguments[i].type.isText() != (!tested && arguments.back().type.isText())) return false;
    }
    return !arguments.empty() && (!yieldsArgument || call.type.kind == arguments.back().type.kind);
}

// Each of these tells whether a part uses only columns that the row has, with their types.
bool fitsRow(std::size_t column, const RowKinds& row) { return column < row.size(); }
bool fitsRow(const SortKey& key, const RowKinds& row) { return key.column < row.size(); }
bool fitsRow(const Scalar& scalar, const RowKinds& row);
bool fitsRow(const Aggregation& call, const RowKinds& row);

template <class T>
bool fitsRow(const std::vector<T>& parts, const RowKinds& row)
{
    return std::ranges::all_of(parts, [&row](const T& one) { return fitsRow(one, row); });
}

bool fitsRow(const Scalar& scalar, const RowKinds& row)
{
    if (scalar.kind == Scalar::Kind::kCall)
        return hasMatchingArguments(scalar) && fitsRow(scalar.arguments, row);
    if (!scalar.arguments.empty()) return false;
    if (scalar.kind == Scalar::Kind::kLiteral)
        return !isTimeKind(scalar.type.kind) || scalar.cell == kNullCell
               || isBoundedMs(millisOfCell(scalar.cell, scalar.type));
    const auto column = static_cast<std::size_t>(scalar.cell);
    return column < row.size() && row[column] == scalar.type.kind;
}

bool fitsRow(const Aggregation& call, const RowKinds& row)
{
    return fitsRow(call.arguments, row) && fitsRow(call.order, row)
           && (!call.filter
               || (*call.filter < row.size() && !DataType{row[*call.filter]}.isText()));
}

bool conditionFits(const Scalar& condition, const RowKinds& row)
{
    return !condition.type.isText() && fitsRow(condition, row);
}

bool timeColumnFits(std::optional<std::size_t> column, const RowKinds& row)
{
    return !column || (*column < row.size() && isTimeKind(row[*column]));
}

CheckedRow rowAfter(const Step& step, const RowKinds& row)
{
    return std::visit(
        Overloaded{
            [&](const FilterStep& one) { return rowIf(conditionFits(one.condition, row), row); },
            [&](const ProjectStep& one) {
                return rowIf(fitsRow(one.columns, row), kindsOf(one.columns));
            },
            [&](const UnnestStep& one) {
                RowKinds wider = extended(row, {TypeKind::kJson});
                if (one.ordinal) wider.push_back(TypeKind::kBigint);
                return rowIf(one.array.type.kind == TypeKind::kJson && fitsRow(one.array, row),
                             wider);
            },
            [&](const WindowStep& one) {
                return rowIf(timeColumnFits(one.timeColumn, row) && isValidWindow(one.window)
                                 && one.window.everyMs > 0,
                             extended(row, RowKinds(2, TypeKind::kTimestamp)));
            },
            [&](const ArrivalStep&) { return CheckedRow(extended(row, {TypeKind::kTimestamp})); },
            [&](const LookupStep& one) {
                const RowKinds table = kindsOf(one.columns);
                const RowKinds both = extended(row, table);
                return rowIf(fitsRow(one.keys, row) && fitsRow(one.keyColumns, table)
                                 && kindsOf(one.keys) == kindsAt(one.keyColumns, table)
                                 && (!one.condition || conditionFits(*one.condition, both)),
                             one.numbersMatches ? extended(both, {TypeKind::kBigint}) : both);
            }},
        step);
}

bool stepsFit(const Fields& before, const std::vector<Step>& steps, const Fields& after)
{
    CheckedRow row = kindsOf(before);
    for (const Step& step : steps)
        if (row) row = rowAfter(step, *row);
    return row == kindsOf(after);
}

CheckedRow groupedRow(const GroupOperator& group, const StageInput& input)
{
    const RowKinds row = kindsOf(input.columns);
    RowKinds whole = kindsAt(input.key, row);
    RowKinds partial = whole;
    if (group.window) {
        if (!input.timeColumn || !isValidWindow(*group.window)) return {};
        whole = extended(whole, RowKinds(2, TypeKind::kTimestamp));
        partial.push_back(row[*input.timeColumn]);
    }
    partial = extended(partial, {TypeKind::kBigint, TypeKind::kText});
    if (group.merges && (group.partial || row != partial)) return {};
    const Fields& arguments = group.argumentsIn(input.columns);
    if (group.keepsEmpty && (group.window || !input.key.empty() || arguments.empty())) return {};
    return rowIf(fitsRow(group.calls, kindsOf(arguments)),
                 group.partial ? partial : extended(whole, kindsOf(group.calls)));
}

CheckedRow joinedRow(const JoinOperator& join, const StageInput& left, const StageInput& right)
{
    const RowKinds row = kindsOf(left.columns);
    const RowKinds both = extended(row, kindsOf(right.columns));
    if (join.isTemporal
        && (!left.timeColumn || !right.timeColumn || join.kind > JoinKind::kLeft
            || !timeColumnFits(join.deletedAt, kindsOf(right.columns))))
        return {};
    return rowIf((!join.condition || conditionFits(*join.condition, both))
                     && left.key.size() == right.key.size() && isBoundedMs(join.lowerMs.value_or(0))
                     && isBoundedMs(join.upperMs.value_or(0)) && isBoundedMs(join.ttlMs),
                 join.kind >= JoinKind::kSemi ? row : both);
}

CheckedRow withoutChangeColumns(const RowKinds& row)
{
    RowKinds declared = row;
    declared.resize(row.size() - std::min(row.size(), kChangeColumns));
    return rowIf(extended(declared, kindsOf(changeFields())) == row, declared);
}

CheckedRow upsertedRow(const UpsertOperator& upsert, const StageInput& input)
{
    const RowKinds row = kindsOf(input.columns);
    RowKinds added;
    added.reserve(2);
    if (upsert.emitsVersions) added.push_back(TypeKind::kTimestamp);
    if (!upsert.changes) return rowIf(upsert.placeholders.empty(), extended(row, added));
    added.push_back(TypeKind::kText);
    if (!upsert.placeholders.empty())
        return rowIf(upsert.changes->key == input.key, extended(row, added));
    const CheckedRow declared = withoutChangeColumns(row);
    if (!declared || !fitsRow(upsert.changes->fixedColumns.value_or(ColumnList{}), *declared))
        return {};
    return rowIf(fitsRow(upsert.changes->key, *declared) && input.key == ColumnList{row.size() - 1},
                 extended(*declared, added));
}

// Without the columns of a change.
CheckedRow declaredRow(const SourceTable& table)
{
    RowKinds row = kindsOf(table.columns);
    if (!table.rules || table.rules->buckets == 0) return row;
    if (table.envelope != Envelope::kDebezium || table.rules->buckets > ChangeRules::kBucketsMax)
        return {};
    return withoutChangeColumns(row);
}

// REQUIRES: the order fits the row.
bool rangeFits(const OverOperator& over, const RowKinds& row)
{
    return !over.range
           || (over.withPeers && !over.preceding && over.order.size() == 1
               && !DataType{row[over.order[0].column]}.isText());
}

CheckedRow clockedRow(const ClockOperator& clock, const StageInput& input)
{
    const RowKinds row = kindsOf(input.columns);
    const RowKinds timed = extended(row, {TypeKind::kTimestamp});
    const auto fits = [&timed](const Scalar& test) { return conditionFits(test, timed); };
    return rowIf((!clock.begins || fits(*clock.begins)) && (!clock.lasts || fits(*clock.lasts))
                     && std::ranges::all_of(clock.tests, fits)
                     && input.key == allColumns(row.size()),
                 extended(row, kindsOf(clock.tests)));
}

// One input of each side.
using Sides = std::vector<const StageInput*>;

CheckedRow starRow(const StarJoinOperator& star, const Sides& sides)
{
    const RowKinds facts = kindsOf(sides.front()->columns);
    if (star.divided >= star.tables.size() || star.buckets == 0
        || star.buckets > StarJoinOperator::kBucketsMax
        || sides.front()->key != star.tables[star.divided].factKey)
        return {};
    RowKinds all = facts;
    for (std::size_t i = 0; i < star.tables.size(); ++i) {
        const ColumnList& factKey = star.tables[i].factKey;
        const StageInput& table = *sides[i + 1];
        if (factKey.empty() || factKey.size() != table.key.size() || !fitsRow(factKey, facts))
            return {};
        all = extended(all, kindsOf(table.columns));
    }
    return all;
}

std::size_t sideCountOf(const Operator& operation)
{
    if (const auto* const star = std::get_if<StarJoinOperator>(&operation))
        return std::min(star->tables.size(), StarJoinOperator::kTablesMax) + 1;
    return std::holds_alternative<JoinOperator>(operation) ? 2 : 1;
}

CheckedRow emittedRow(const Operator& operation, const Sides& sides)
{
    if (std::ranges::count(sides, nullptr) > 0) return {};
    const StageInput& left = *sides.front();
    const RowKinds row = kindsOf(left.columns);
    return std::visit(
        Overloaded{[&](const PassOperator&) { return CheckedRow(row); },
                   [&](const UpsertOperator& one) { return upsertedRow(one, left); },
                   [&](const ClockOperator& one) { return clockedRow(one, left); },
                   [&](const WatermarkOperator&) {
                       return CheckedRow(extended(row, {TypeKind::kTimestamp}));
                   },
                   [&](const RecallOperator&) {
                       return rowIf(!row.empty() && row.back() == TypeKind::kBigint, row);
                   },
                   [&](const GroupOperator& one) { return groupedRow(one, left); },
                   [&](const JoinOperator& one) { return joinedRow(one, left, *sides[1]); },
                   [&](const StarJoinOperator& one) {
                       return one.tables.size() < sides.size() ? starRow(one, sides) : CheckedRow();
                   },
                   [&](const TopOperator& one) {
                       return rowIf(fitsRow(one.order, row),
                                    one.emitsRank ? extended(row, {TypeKind::kBigint}) : row);
                   },
                   [&](const OverOperator& one) {
                       return rowIf(fitsRow(one.order, row) && fitsRow(one.calls, row)
                                        && rangeFits(one, row),
                                    extended(row, kindsOf(one.calls)));
                   }},
        operation);
}

// Operators take the columns, key and time of a side from any one of its inputs.
bool canBeUnited(const StageInput& a, const StageInput& b)
{
    return kindsOf(a.columns) == kindsOf(b.columns) && a.key == b.key
           && a.timeColumn == b.timeColumn;
}

const char* problemOfStage(const Plan& plan, std::size_t index)
{
    const Stage& stage = plan.stages[index];
    const SlotRange slots = slotsOfPlanStage(plan, index + 1);
    const StarJoinOperator* const star = starJoinOf(stage);
    if (slots.first >= slots.last || slots.last > kSlotCount
        || (star != nullptr && (slots.last - slots.first) / 2 < star->buckets))
        return "the slots are out of range";
    Sides sides(sideCountOf(stage.operation));
    for (const StageInput& input : stage.inputs) {
        if (input.from >= (input.fromSource ? plan.sources.size() : index)
            || input.side >= sides.size()
            || (input.isSeed && (!input.fromSource || input.timeColumn))
            || (!input.fromSource && plan.stages[input.from].output))
            return "an input does not exist";
        const Fields& from =
            input.fromSource ? plan.sources[input.from].columns : plan.stages[input.from].columns;
        const RowKinds row = kindsOf(input.columns);
        const StageInput* const other = std::exchange(sides[input.side], &input);
        if (!stepsFit(input.isSeed ? Fields{} : from, input.steps, input.columns)
            || !fitsRow(input.key, row) || !timeColumnFits(input.timeColumn, row)
            || (other != nullptr && !canBeUnited(*other, input)))
            return "an input does not match its columns";
        if (!isBoundedMs(input.delayMs)) return "a watermark delay is out of range";
    }
    if (stage.ttlMs < 0 || stage.ttlMs > kSpanMaxMs) return "the time to live is out of range";
    if (emittedRow(stage.operation, sides) != kindsOf(stage.emitted)
        || (star != nullptr && stage.ttlMs != 0))
        return "the operator does not match its columns";
    if (!stepsFit(stage.emitted, stage.steps, stage.columns)
        || (changeTableOf(stage) != nullptr && !stage.steps.empty()))
        return "a step does not match its columns";
    const RowKinds row = kindsOf(stage.columns);
    if (stage.output
        && (*stage.output >= plan.outputs.size()
            || kindsOf(plan.outputs[*stage.output].columns) != row))
        return "the output does not match its columns";
    if (stage.shuffle && (stage.output || !fitsRow(*stage.shuffle, row)))
        return "the shuffle does not match its columns";
    return nullptr;
}

}  // namespace

std::string problemOfPlan(const Plan& plan)
{
    if (plan.stages.empty() || plan.stages.size() > Plan::kStagesMax)
        return "it must have 1 to " + std::to_string(Plan::kStagesMax) + " stages";
    if (!isBoundedMs(plan.reachMs)) return "the span of its windows is out of range";
    for (const SourceTable& table : plan.sources) {
        const CheckedRow row = declaredRow(table);
        if (!row || !fitsRow(table.required, *row) || !fitsRow(table.primaryKey, *row)
            || !timeColumnFits(table.timeColumn, *row) || !fitsRow(table.metadata, *row)
            || (table.time && (!isTimeKind(table.time->type.kind) || !fitsRow(*table.time, *row))))
            return "table " + table.name + " lacks a column";
    }
    for (std::size_t i = 0; i < plan.stages.size(); ++i)
        if (const char* problem = problemOfStage(plan, i))
            return "in stage " + plan.stages[i].name + ", " + problem;
    for (std::size_t i = 0; i < plan.outputs.size(); ++i) {
        const Output& output = plan.outputs[i];
        const RowKinds row = kindsOf(output.columns);
        if (!fitsRow(output.primaryKey, row) || !fitsRow(output.order, row))
            return "output " + output.name + " lacks a column";
        if (std::ranges::count(plan.stages, std::optional(i), &Stage::output) != 1)
            return "output " + output.name + " must have exactly one stage";
    }
    return {};
}

}  // namespace foreshard::sql
