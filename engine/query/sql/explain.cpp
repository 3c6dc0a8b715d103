#include "engine/query/sql/explain.h"

#include "engine/common/base/overloaded.h"
#include "engine/query/pipeline/change_rows.h"
#include "engine/query/pipeline/function_stage.h"
#include "engine/query/pipeline/row_batch.h"
#include "engine/query/pipeline/scalar/functions.h"
#include "engine/query/pipeline/scalar/value_text.h"
#include "engine/query/pipeline/star_join.h"
#include "engine/query/sql/planning/branch.h"

namespace foreshard::sql::planner {
namespace {

std::string spanText(std::int64_t ms)
{
    using Unit = std::pair<std::int64_t, const char*>;
    for (const auto& [size, name] :
         {Unit{kDayMs, "d"}, {3'600'000, "h"}, {60'000, "m"}, {1000, "s"}})
        if (ms != 0 && ms % size == 0) return std::to_string(ms / size) + name;
    return ms == 0 ? "0s" : std::to_string(ms) + "ms";
}

// Nothing if `text` is empty.
std::string clause(const std::string& lead, const std::string& text)
{
    return text.empty() ? text : lead + text;
}

std::string namesText(const Fields& fields, const ColumnList& columns)
{
    std::vector<std::string> names;
    for (const std::size_t i : columns)
        names.push_back(fields[i].name);
    return listText(names);
}

std::string sortKeysText(const Fields& fields, const std::vector<SortKey>& order)
{
    std::vector<std::string> keys;
    keys.reserve(order.size());
    for (const SortKey& one : order)
        keys.push_back(fields[one.column].name + (one.descending ? " DESC" : ""));
    return listText(keys);
}

std::string typedText(const Fields& fields)
{
    std::vector<std::string> names;
    for (const Field& field : fields)
        names.push_back(field.name + " " + typeText(field.type));
    return "(" + listText(names) + ")";
}

std::string windowText(const WindowSpec& window)
{
    if (window.everyMs == 0) return "sessions with a gap of " + spanText(window.sizeMs);
    const auto length = [](std::int64_t ms, std::int64_t months) {
        return months > 0 ? std::to_string(months) + "mo" : spanText(ms);
    };
    const std::string every = (window.cumulates ? " in steps of " : " every ")
                              + length(window.everyMs, window.everyMonths);
    return "windows of " + length(window.sizeMs, window.sizeMonths)
           + (window.everyMs == window.sizeMs ? "" : every)
           + (window.offsetMs == 0 ? "" : " offset by " + spanText(window.offsetMs))
           + clause(" in ", window.zone);
}

struct Description {
    std::string kind;
    std::string summary;
    std::string state = {};
    std::string computes = {};
};

struct Describer {
    const Stage& stage;
    const StageInput& input = stage.inputs.front();
    std::string key = namesText(input.columns, input.key);
    std::string expiry =
        stage.ttlMs == 0 ? "without expiry" : "until the key is idle for " + spanText(stage.ttlMs);

    bool getsRetractions() const
    {
        for (const StageInput& one : stage.inputs)
            if (one.retracts) return true;
        return false;
    }

    std::string orderText(const std::vector<SortKey>& order) const
    {
        return clause(" per ", key) + " by "
               + (order.empty() ? "arrival" : sortKeysText(input.columns, order));
    }

    std::string frameText(const OverOperator& over) const
    {
        if (!over.range)
            return (over.preceding ? std::to_string(*over.preceding) : "all") + " preceding rows";
        const DataType type = input.columns[over.order[0].column].type;
        const auto cell = static_cast<std::int64_t>(*over.range);
        return "a range of "
               + (type.isTemporal() ? spanText(millisOfCell(cell, type))
                                    : scalarText({Scalar::Kind::kLiteral, type, cell}, {}));
    }

    std::string callsText(const std::vector<Aggregation>& calls) const
    {
        std::vector<std::string> texts;
        for (const Aggregation& call : calls) {
            const bool star = call.function == "count" && call.arguments.empty();
            const bool hasSetting = call.collects && call.collects->type.kind != TypeKind::kBoolean;
            texts.push_back(call.function + (call.distinct ? "(DISTINCT " : "(")
                            + (star ? "*" : namesText(input.columns, call.arguments))
                            + (hasSetting ? ", " + scalarText(*call.collects, {}) : "")
                            + clause(" ORDER BY ", sortKeysText(input.columns, call.order)) + ")");
            if (call.filter) texts.back() += " FILTER (" + input.columns[*call.filter].name + ")";
        }
        return listText(texts);
    }

    Description operator()(const PassOperator& /*pass*/) const
    {
        if (isFunctionStage(stage)) return {"function", "call Lua functions"};
        return {"select", "pass rows through"};
    }
    Description operator()(const WatermarkOperator& /*stamp*/) const
    {
        return {"watermark", "add the current watermark"};
    }
    Description operator()(const RecallOperator& /*recall*/) const
    {
        return {"lookup", "keep looked-up values", "each row, until it is retracted"};
    }
    Description operator()(const ClockOperator& clock) const
    {
        Fields fields = input.columns;
        fields.push_back({"now()", {TypeKind::kTimestamp}});
        std::vector<std::string> tests;
        for (const std::optional<Scalar>& condition : {clock.begins, clock.lasts})
            if (condition) tests.push_back(scalarText(*condition, fields));
        for (const Scalar& test : clock.tests)
            tests.push_back(scalarText(test, fields));
        return {"clock", clock.tests.empty() ? "filter by the clock" : "compare with the clock",
                "each row, until the clock passes it", listText(tests)};
    }
    Description operator()(const UpsertOperator& upsert) const
    {
        const std::optional<ChangeTable>& table = upsert.changes;
        if (table && table->fixedColumns)
            return {"insert", "new rows of " + table->name,
                    "a fingerprint of each row, without expiry"};
        if (table && table->key.empty())
            return {"upsert", "rows of " + table->name, "each distinct row, until it is deleted"};
        return {"upsert", "latest row per " + (table ? namesText(input.columns, table->key) : key),
                std::string("one row per key, until it is deleted")
                    + (table && !table->isSharded ? "; all in one shard, for key changes" : "")};
    }

    Description operator()(const GroupOperator& group) const
    {
        if (group.partial) return {"group", stage.summary, {}, callsText(group.calls)};
        const std::string calls = group.merges ? "merged partial results" : callsText(group.calls);
        const std::string summary =
            (group.calls.empty() ? "distinct" : "aggregate") + clause(" by ", key);
        if (group.keepsEmpty)
            return {"group", group.calls.empty() ? "one row" : summary, "one row", calls};
        if (!group.window) return {"group", summary, "every group, " + expiry, calls};
        return {"window",
                group.window->sizeMs == 1 ? summary : summary + " in " + windowText(*group.window),
                "until the watermark closes the window", calls};
    }

    Description operator()(const JoinOperator& join) const
    {
        constexpr std::array kJoinNames = {"inner", "left", "right", "full", "semi", "anti"};
        const StageInput& right = stage.inputs.back();
        const auto life = [&](bool bounded) {
            return bounded          ? "until the watermark passes the bound"
                   : join.ttlMs > 0 ? "for " + spanText(join.ttlMs)
                                    : expiry;
        };
        const std::string leftLife = life(join.upperMs.has_value());
        const std::string rightLife = life(join.lowerMs.has_value());
        std::vector<std::string> tests;
        if (join.lowerMs) tests.push_back("right time - left time >= " + spanText(*join.lowerMs));
        if (join.upperMs) tests.push_back("right time - left time <= " + spanText(*join.upperMs));
        const std::string name = std::string(kJoinNames.at(static_cast<std::size_t>(join.kind)))
                                 + (join.isTemporal ? " temporal join"
                                    : tests.empty() ? " join"
                                                    : " interval join");
        Fields combined;
        for (const StageInput* const side : {&input, &right})
            for (const Field& field : side->columns)
                combined.push_back(
                    {(side == &input ? "left." : "right.") + field.name, field.type});
        if (join.condition) tests.push_back(scalarText(*join.condition, combined));
        return {"join", name + (key.empty() ? " without a key" : " on " + key),
                join.corrects ? "all versions, and rows until they are retracted"
                : join.isTemporal
                    ? "each key's latest version, and rows until the watermark passes them"
                : leftLife == rightLife ? "all rows, " + leftLife
                                        : "left rows " + leftLife + "; right rows " + rightLife,
                listText(tests)};
    }

    Description operator()(const StarJoinOperator& star) const
    {
        std::string keys;
        for (const StarTable& table : star.tables)
            keys += (keys.empty() ? "" : " and ") + namesText(input.columns, table.factKey);
        return {"join", "star join on " + keys,
                "each fact once, in " + std::to_string(star.buckets)
                    + " buckets, and the tables, without expiry"};
    }

    Description operator()(const TopOperator& top) const
    {
        return {"top",
                "top " + std::to_string(top.limit)
                    + (top.kind == RankKind::kRowNumber ? "" : " with ties") + orderText(top.order)
                    + (top.newestFirst ? ", newest first" : ""),
                top.perWindow       ? "until the watermark closes the window"
                : getsRetractions() ? "all rows, " + expiry
                                    : "the top rows of every key, " + expiry};
    }

    Description operator()(const OverOperator& over) const
    {
        return {
            "over", "over " + frameText(over) + orderText(over.order),
            stage.retracts ? "all rows, " + expiry : "the current frame of every key, " + expiry,
            callsText(over.calls)};
    }
};

std::string stepText(const Step& step, const Fields& before, const Fields& after)
{
    return std::visit(
        Overloaded{
            [&](const FilterStep& filter) {
                return "filter " + scalarText(filter.condition, before);
            },
            [&](const ProjectStep& project) {
                std::vector<std::string> values;
                for (const Scalar& value : project.columns) {
                    const std::string& name = after[values.size()].name;
                    values.push_back(isColumn(value) ? before[idOf(value)].name
                                                     : scalarText(value, before));
                    if (values.back() != name) values.back() += " AS " + name;
                }
                return "select " + (values.empty() ? "no columns" : listText(values));
            },
            [&](const UnnestStep& unnest) { return "unnest " + scalarText(unnest.array, before); },
            [&](const WindowStep& window) {
                return "assign " + windowText(window.window) + " by "
                       + before[window.timeColumn].name;
            },
            [](const ArrivalStep&) { return std::string("add proctime"); },
            [&](const LookupStep& lookup) {
                return "look up " + lookup.table + " by "
                       + namesText(lookup.columns, lookup.keyColumns)
                       + (lookup.condition ? " where " + scalarText(*lookup.condition, after) : "");
            }},
        step);
}

std::string stepsText(const std::vector<Step>& steps, Fields fields, const Fields& last,
                      const char* indent)
{
    std::string text;
    for (const Step& step : steps) {
        Fields after = &step == &steps.back() ? last : fieldsAfter(step, fields);
        text += indent + stepText(step, fields, after) + "\n";
        fields = std::move(after);
    }
    return text;
}

std::string roleOf(const Stage& stage, const StageInput& input)
{
    const StarJoinOperator* const star = starJoinOf(stage);
    if (star == nullptr) return !isJoinStage(stage) ? "input" : input.side == 0 ? "left" : "right";
    if (input.side == 0) return "facts";
    return star->tables[input.side - 1U].isOuter ? "outer table" : "table";
}

std::string inputText(const Plan& plan, const Stage& stage, const StageInput& input)
{
    std::string text = "  " + roleOf(stage, input) + ": ";
    text += input.fromSource ? plan.sources[input.from].name : plan.stages[input.from].name;
    text += clause("; key ", namesText(input.columns, input.key));
    if (copiesOfInput(stage, input) > 1) text += "; copied to each bucket";
    if (input.timeColumn)
        text += (input.clock == Clock::kArrival ? "; processing time " : "; time ")
                + input.columns[*input.timeColumn].name;
    if (input.fromSource && input.delayMs > 0)
        text += "; watermark delay " + spanText(input.delayMs);
    return text + "\n"
           + stepsText(input.steps,
                       input.fromSource ? plan.sources[input.from].columns
                                        : plan.stages[input.from].columns,
                       input.columns, "    ");
}

std::string stageText(const Plan& plan, const Stage& stage)
{
    const Description description = std::visit(Describer{stage}, stage.operation);
    std::string text = "\nStage " + stage.name + ": " + stage.summary + "\n";
    if (!stage.reason.empty()) text += "  reason: " + stage.reason + "\n";
    for (const StageInput& input : stage.inputs)
        if (!input.isSeed) text += inputText(plan, stage, input);
    if (!description.computes.empty())
        text += (description.kind == "join" || description.kind == "clock" ? "  condition: "
                                                                           : "  computes: ")
                + description.computes + "\n";
    if (!description.state.empty()) text += "  state: " + description.state + "\n";
    text += stepsText(stage.steps, stage.emitted, stage.columns, "  then: ");
    text += stage.retracts ? "  emits: inserts and retractions\n" : "  emits: inserts only\n";
    if (!stage.output) return text;
    const Output& output = plan.outputs[*stage.output];
    return text + (output.materialized ? "  view: " : "  sink: ") + output.name + " "
           + typedText(output.columns)
           + clause("; primary key ", namesText(output.columns, output.primaryKey))
           + clause("; order ", sortKeysText(output.columns, output.order)) + "\n";
}

}  // namespace

void nameStages(Plan& plan)
{
    std::size_t number = 0;
    for (Stage& stage : plan.stages) {
        const Description description = std::visit(Describer{stage}, stage.operation);
        stage.name = description.kind + "-" + std::to_string(++number);
        stage.summary = description.summary;
    }
}

}  // namespace foreshard::sql::planner

namespace foreshard::sql {

std::string explainPlan(const Plan& plan)
{
    std::string text;
    for (const SourceTable& source : plan.sources) {
        text += "Source " + source.name + " " + planner::typedText(declaredColumns(source));
        if (source.timeColumn) text += "; event time " + source.columns[*source.timeColumn].name;
        if (source.time) text += "; event time " + scalarText(*source.time, source.columns);
        if (source.bytes > 0) text += "; " + std::to_string(source.bytes) + " bytes when planned";
        text += source.envelope == Envelope::kNone ? "\n" : "; changelog\n";
    }
    for (const Stage& stage : plan.stages)
        text += planner::stageText(plan, stage);
    return text;
}

}  // namespace foreshard::sql
