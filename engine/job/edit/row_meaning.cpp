#include "engine/job/edit/row_meaning.h"

#include "engine/common/base/overloaded.h"
#include "engine/query/pipeline/plan_codec.h"
#include "engine/query/pipeline/scalar/functions.h"

#include <algorithm>
#include <utility>

namespace foreshard::sql {
namespace {

// Whether a changelog's stage has this column depends on which other columns the job uses.
constexpr char kFaultLabel[] = "fault";

// The stored form covers every member.
std::string labelOfOperator(Operator operation, std::int64_t ttlMs = 0)
{
    Plan plan;
    plan.stages.emplace_back().operation = std::move(operation);
    plan.stages.back().ttlMs = ttlMs;
    return encodePlan(plan);
}

ColumnList termsAt(ColumnList positions, const ColumnList& columns)
{
    for (std::size_t& position : positions)
        position = columns.at(position);
    return positions;
}

void orderByTerms(std::vector<SortKey>& order, const ColumnList& columns)
{
    for (SortKey& key : order)
        key.column = columns.at(key.column);
}

// Other operators have a key only to spread their rows.
bool keyAffectsRows(const Operator& operation)
{
    return !std::holds_alternative<ClockOperator>(operation)
           && !std::holds_alternative<WatermarkOperator>(operation)
           && !std::holds_alternative<RecallOperator>(operation)
           && !std::holds_alternative<PassOperator>(operation);
}

}  // namespace

std::size_t RowMeanings::term(std::string label, const ColumnList& parts,
                              std::optional<Scalar> head)
{
    const auto [entry, isNew] = numbers_.try_emplace({std::move(label), parts}, terms_.size());
    if (isNew) terms_.push_back({std::move(head), parts});
    return entry->second;
}

std::size_t RowMeanings::termOf(const Scalar& value, const ColumnList& columns)
{
    if (value.kind == Scalar::Kind::kColumn)
        return columns.at(static_cast<std::size_t>(value.cell));
    ColumnList parts;
    for (const Scalar& argument : value.arguments)
        parts.push_back(termOf(argument, columns));
    const char* const kind = value.kind == Scalar::Kind::kCall ? "call" : "literal";
    return term(kind + encodeType(value.type) + std::to_string(value.cell) + ' ' + value.text,
                parts, Scalar{value.kind, value.type, value.cell, value.text});
}

void RowMeanings::addFilter(const Scalar& condition, RowMeaning& rows)
{
    if (condition.kind == Scalar::Kind::kCall && condition.text == "and") {
        for (const Scalar& part : condition.arguments)
            addFilter(part, rows);
        return;
    }
    const ColumnList fault = {term(kFaultLabel, {})};
    const std::size_t filter = termOf(condition, rows.columns);
    if (terms_[filter].parts != fault) rows.filters.insert(filter);
}

void RowMeanings::addLookup(const LookupStep& lookup, RowMeaning& rows)
{
    ColumnList parts = {rows.rows, lookup.outer ? 1U : 0U};
    for (std::size_t i = 0; i < lookup.keys.size(); ++i)
        parts.push_back(term("key " + lookup.columns[lookup.keyColumns[i]].name,
                             {termOf(lookup.keys[i], rows.columns)}));
    rows.rows = term("lookup " + lookup.table, parts);
    for (const Field& field : lookup.columns)
        rows.columns.push_back(term("column" + encodeType(field.type) + field.name, {rows.rows}));
    if (lookup.condition)
        rows.rows = term("on", {rows.rows, termOf(*lookup.condition, rows.columns)});
    if (lookup.numbersMatches) rows.columns.push_back(term("match", {rows.rows}));
}

RowMeaning RowMeanings::after(RowMeaning before, std::span<const Step> steps)
{
    RowMeaning rows = std::move(before);
    const auto repeat = [&](const std::string& label, std::size_t by, std::size_t added) {
        rows.rows = term(label, {rows.rows, by});
        for (std::size_t i = 0; i < added; ++i)
            rows.columns.push_back(term("repeated", {rows.rows, i}));
    };
    const Overloaded apply{
        [&](const FilterStep& step) { addFilter(step.condition, rows); },
        [&](const ProjectStep& step) {
            const ColumnList given = std::exchange(rows.columns, {});
            for (const Scalar& value : step.columns)
                rows.columns.push_back(termOf(value, given));
        },
        [&](const UnnestStep& step) {
            repeat(step.outer ? "outer unnest" : "unnest", termOf(step.array, rows.columns),
                   step.ordinal ? 2 : 1);
        },
        [&](const WindowStep& step) {
            repeat("window" + labelOfOperator(GroupOperator{.window = step.window}),
                   rows.columns.at(step.timeColumn), 2);
        },
        [&](const ArrivalStep&) { rows.columns.push_back(term("arrival", {rows.rows})); },
        [&](const LookupStep& step) { addLookup(step, rows); }};
    for (const Step& step : steps)
        std::visit(apply, step);
    return rows;
}

RowMeaning RowMeanings::ofInput(const Plan& plan, const std::vector<RowMeaning>& stages,
                                const StageInput& input)
{
    if (input.isSeed) return {term("seed", {})};
    if (!input.fromSource) return stages.at(input.from);
    const SourceTable& table = plan.sources.at(input.from);
    RowMeaning rows{term("table " + table.name, {})};
    for (const Field& field : table.columns) {
        const bool isMetadata = std::ranges::count(table.metadata, rows.columns.size()) > 0;
        rows.columns.push_back(
            term((isMetadata ? "metadata" : "column") + encodeType(field.type) + field.name, {}));
    }
    return rows;
}

// The union of the side's inputs. Its `rows` include their filters, keys and times.
RowMeaning RowMeanings::ofSide(const Stage& stage, const std::vector<RowMeaning>& inputs,
                               std::uint8_t side)
{
    ColumnList parts;
    std::vector<ColumnList> columns;
    for (std::size_t i = 0; i < inputs.size(); ++i) {
        const StageInput& input = stage.inputs[i];
        const RowMeaning& rows = inputs[i];
        if (input.side != side) continue;
        parts.push_back(rows.rows);
        parts.push_back(term("where", ColumnList(rows.filters.begin(), rows.filters.end())));
        if (keyAffectsRows(stage.operation))
            parts.push_back(term("by", termsAt(input.key, rows.columns)));
        if (input.timeColumn)
            parts.push_back(
                term("time " + std::to_string(input.delayMs),
                     {rows.columns[*input.timeColumn], static_cast<std::size_t>(input.clock)}));
        columns.resize(rows.columns.size(), ColumnList{side});
        for (std::size_t column = 0; column < columns.size(); ++column)
            columns[column].push_back(rows.columns[column]);
    }
    RowMeaning all{term("side", parts)};
    for (const ColumnList& column : columns)
        all.columns.push_back(term("input", column));
    return all;
}

ColumnList RowMeanings::termsOf(std::vector<Aggregation> calls, const ColumnList& columns)
{
    ColumnList terms;
    for (Aggregation& call : calls) {
        call.arguments = termsAt(call.arguments, columns);
        if (call.filter) call.filter = columns.at(*call.filter);
        orderByTerms(call.order, columns);
        terms.push_back(term(labelOfOperator(GroupOperator{.calls = {call}}), {}));
    }
    return terms;
}

RowMeaning RowMeanings::emittedBy(const Stage& stage, const std::vector<RowMeaning>& inputs)
{
    if (std::holds_alternative<PassOperator>(stage.operation) && inputs.size() == 1)
        return inputs.front();
    const RowMeaning left = ofSide(stage, inputs, 0);
    const RowMeaning right = ofSide(stage, inputs, 1);
    ColumnList sides = {left.rows, right.rows};
    ColumnList columns = left.columns;
    const auto append = [&columns](const ColumnList& more) {
        columns.insert(columns.end(), more.begin(), more.end());
    };
    const auto byTerm = [&](std::optional<Scalar>& value) {
        if (value) value = Scalar::column(termOf(*value, columns), value->type);
    };
    // Replaces positions by terms, and removes what depends on the columns that are used.
    const Overloaded describe{[](PassOperator&) {},
                              [](RecallOperator&) {},
                              [&](WatermarkOperator&) { append({term("watermark", {})}); },
                              [&](ClockOperator& clock) {
                                  append({term("clock", {})});
                                  byTerm(clock.begins);
                                  byTerm(clock.lasts);
                                  for (const Scalar& test : std::exchange(clock.tests, {}))
                                      append({termOf(test, columns)});
                                  columns.erase(columns.begin() + std::ssize(left.columns));
                              },
                              [&](GroupOperator& group) {
                                  columns = termsAt(stage.inputs.front().key, columns);
                                  if (group.window) append({term("start", {}), term("end", {})});
                                  append(termsOf(std::exchange(group.calls, {}), left.columns));
                              },
                              [&](JoinOperator& join) {
                                  append(right.columns);
                                  byTerm(join.condition);
                                  if (join.deletedAt)
                                      join.deletedAt = right.columns.at(*join.deletedAt);
                              },
                              [&](StarJoinOperator& star) {
                                  std::uint8_t side = 0;
                                  for (StarTable& table : star.tables) {
                                      const RowMeaning rows = ofSide(stage, inputs, ++side);
                                      table.factKey = termsAt(table.factKey, left.columns);
                                      append(rows.columns);
                                      sides.push_back(rows.rows);
                                  }
                                  star.buckets = 0;
                              },
                              [&](TopOperator& top) {
                                  orderByTerms(top.order, columns);
                                  if (std::exchange(top.emitsRank, false))
                                      append({term("rank", {})});
                              },
                              [&](OverOperator& over) {
                                  orderByTerms(over.order, columns);
                                  append(termsOf(std::exchange(over.calls, {}), left.columns));
                              },
                              [&](UpsertOperator& upsert) {
                                  columns.resize(stage.emitted.size());
                                  auto added = columns.rbegin();
                                  if (upsert.changes) *added++ = term(kFaultLabel, {});
                                  if (upsert.emitsVersions) *added = term("deleted", {});
                                  upsert = {.emitsVersions = upsert.emitsVersions};
                              }};
    Operator operation = stage.operation;
    std::visit(describe, operation);
    columns.resize(stage.emitted.size());
    return {term(labelOfOperator(operation, stage.ttlMs), sides), {}, columns};
}

std::vector<RowMeaning> RowMeanings::ofStages(const Plan& plan)
{
    std::vector<RowMeaning> stages;
    for (const Stage& stage : plan.stages) {
        std::vector<RowMeaning> inputs;
        inputs.reserve(stage.inputs.size());
        for (const StageInput& input : stage.inputs)
            inputs.push_back(after(ofInput(plan, stages, input), input.steps));
        stages.push_back(after(emittedBy(stage, inputs), stage.steps));
    }
    return stages;
}

std::optional<Scalar> RowMeanings::express(std::size_t wanted, const ColumnList& given,
                                           const Fields& fields, std::size_t& budget) const
{
    for (std::size_t i = 0; i < given.size(); ++i)
        if (given[i] == wanted) return Scalar::column(i, fields[i].type);
    std::optional<Scalar> value = terms_[wanted].head;
    if (!value || budget == 0) return std::nullopt;
    --budget;
    for (const std::size_t part : terms_[wanted].parts) {
        std::optional<Scalar> argument = express(part, given, fields, budget);
        if (!argument) return std::nullopt;
        value->arguments.push_back(std::move(*argument));
    }
    return value;
}

std::optional<std::vector<Step>> RowMeanings::derive(const RowMeaning& wanted,
                                                     const RowMeaning& given, const Fields& fields)
{
    // Nested projections can double an expression at each level.
    std::size_t budget = 1000;
    if (wanted.rows != given.rows || !std::ranges::includes(wanted.filters, given.filters))
        return std::nullopt;
    std::vector<Step> steps;
    if (const auto fault = express(term(kFaultLabel, {}), given.columns, fields, budget))
        steps.emplace_back(FilterStep{makeCall("is_null", {*fault}).value()});
    for (const std::size_t filter : wanted.filters) {
        if (given.filters.contains(filter)) continue;
        std::optional<Scalar> condition = express(filter, given.columns, fields, budget);
        if (!condition) return std::nullopt;
        steps.emplace_back(FilterStep{std::move(*condition)});
    }
    ProjectStep project;
    for (const std::size_t column : wanted.columns) {
        std::optional<Scalar> value = express(column, given.columns, fields, budget);
        if (!value) return std::nullopt;
        project.columns.push_back(std::move(*value));
    }
    steps.emplace_back(std::move(project));
    return steps;
}

}  // namespace foreshard::sql
