#include "engine/query/pipeline/row_batch.h"
#include "engine/query/pipeline/scalar/functions.h"
#include "engine/query/pipeline/scalar/type_modifier.h"
#include "engine/query/sql/explain.h"
#include "engine/query/sql/planning/branch.h"
#include "engine/query/sql/planning/change_rules.h"
#include "engine/query/sql/planning/fuse_stages.h"

namespace foreshard::sql::planner {
namespace {

// The rows of a node: the union of its branches.
using Flow = std::vector<Branch>;
using Flows = std::map<const Node*, Flow>;

// What one side of a stage reads.
struct InputRow {
    Scalars values = {};
    ColumnList key = {};

    void addKey(const Scalars& columns)
    {
        for (const Scalar& column : columns)
            key.push_back(placeIn(values, column));
    }

    std::vector<SortKey> addFrame(const Frame& frame)
    {
        addKey(frame.partition);
        return addOrder(frame.order);
    }

    std::vector<SortKey> addOrder(const std::vector<BoundOrder>& keys)
    {
        std::vector<SortKey> order;
        order.reserve(keys.size());
        for (const BoundOrder& one : keys)
            order.push_back({placeIn(values, one.value), one.descending, one.nullsFirst});
        return order;
    }

    std::vector<Aggregation> addCalls(const std::vector<BoundCall>& calls, const Graph& graph)
    {
        std::vector<Aggregation> all;
        for (const BoundCall& call : calls) {
            Aggregation one{.function = call.function,
                            .distinct = call.distinct,
                            .type = graph.field(call.result).type,
                            .collects = call.collects};
            for (const Scalar& argument : call.arguments)
                one.arguments.push_back(placeIn(values, argument));
            if (call.filter) one.filter = placeIn(values, *call.filter);
            one.order = addOrder(call.order);
            all.push_back(std::move(one));
        }
        return all;
    }
};

Definitions positionsIn(const Scalars& row)
{
    Definitions positions;
    for (std::size_t i = 0; i < row.size(); ++i)
        if (isColumn(row[i])) positions[idOf(row[i])] = Scalar::column(i, row[i].type);
    return positions;
}

std::vector<std::uint8_t> timeDigitsAt(const ScanNode& scan, const Scalars& row)
{
    std::vector<std::uint8_t> digits(row.size());
    for (std::size_t i = 0; i < row.size(); ++i) {
        const auto place = std::ranges::find(scan.columns, idOf(row[i])) - scan.columns.begin();
        digits[i] = scan.table.rules->timeDigits.at(static_cast<std::size_t>(place));
        if (const DataType type = innermostOf(row[i].type);
            type.isExact() && type.kind != TypeKind::kBigint)
            digits[i] = kKeepsAllPlaces;
    }
    return digits;
}

InputRow neededOf(const Node& input, const ColumnSet& needed, const Graph& graph)
{
    InputRow row;
    for (const ColumnId id : needed)
        if (input.columns.contains(id)) row.values.push_back(graph.column(id));
    return row;
}

Fields fieldsOf(const Scalars& row, const Graph& graph)
{
    Fields fields;
    for (const Scalar& value : row)
        fields.push_back(isColumn(value) ? graph.field(idOf(value))
                                         : Field{graph.describe(value), value.type});
    return fields;
}

// With all its columns as the key.
InputRow wholeRowOf(const Node& input, const Graph& graph)
{
    InputRow row = neededOf(input, input.needed, graph);
    row.key = allColumns(row.values.size());
    return row;
}

// `row`: of the stage's other inputs.
void addSeed(const Scalars& row, const Graph& graph, Stage& stage)
{
    ProjectStep nulls;
    for (const Scalar& value : row)
        nulls.columns.push_back({.type = value.type});
    stage.inputs.push_back({.fromSource = true,
                            .steps = {std::move(nulls)},
                            .columns = fieldsOf(row, graph),
                            .isSeed = true});
    for (StageInput& input : stage.inputs)
        input.columns.back().name = "present";
}

// Visits one node, and makes its flow from those of its inputs.
Result<ProjectNode> windowTimeOf(const WindowNode& window, const Node& node, const Graph& graph)
{
    FS_TRY(const Scalar last, located(node.at, makeCall("-", {graph.column(window.bounds[1]),
                                                              literalOf(TypeKind::kInterval, 1)})));
    return ProjectNode{{{window.bounds[2], last}}};
}

class Lowering {
public:
    Lowering(const Node& node, const Graph& graph, Flows& flows, Plan& plan)
        : node_(node), graph_(graph), flows_(flows), plan_(plan), flow_(flows[&node])
    {
    }

    Status lower()
    {
        if (!node_.inputs.empty()) flow_ = flows_.at(node_.inputs[0]);
        FS_TRY_STATUS(std::visit(*this, node_.operation));
        for (Branch& branch : flow_)
            branch.keep(node_.needed);
        return {};
    }

    void addOutput(const Root& root)
    {
        InputRow row;
        for (const ColumnId id : root.columns)
            row.values.push_back(graph_.column(id));
        row.key = root.output.primaryKey;
        // A retraction must reach the shard that has its row.
        if (row.key.empty() && root.output.retracts) row.key = allColumns(row.values.size());
        addSide(node_, row, std::nullopt);
        stage_.emitted = stage_.columns = root.output.columns;
        stage_.retracts = root.output.retracts;
        stage_.output = plan_.outputs.size();
        plan_.outputs.push_back(root.output);
        plan_.stages.push_back(std::move(stage_));
    }

    Status operator()(const ScanNode& scan)
    {
        SourceTable table = scan.table;
        ColumnSet stored(scan.columns.begin(), scan.columns.end());
        std::erase_if(stored, [this](ColumnId id) { return !node_.needed.contains(id); });
        Scalars row = neededOf(node_, stored, graph_).values;
        std::erase_if(table.metadata,
                      [&](std::size_t i) { return !stored.contains(scan.columns[i]); });
        const auto place = [&](std::size_t& i) {
            i = placeIn(row, graph_.column(scan.columns[i]));
        };
        for (ColumnList* const list : {&table.required, &table.primaryKey, &table.metadata})
            for (std::size_t& i : *list)
                place(i);
        if (scan.isTimed && (scan.computedTime || scan.isVersioned || scan.isInsertOnly()))
            table.time = substituted(scan.computedTime.value_or(graph_.column(*scan.time)),
                                     positionsIn(row));
        else if (scan.isTimed)
            table.timeColumn = placeIn(row, graph_.column(*scan.time));
        table.columns = fieldsOf(row, graph_);
        for (Field& field : table.columns)
            if (field.type.isTypedArray()) field.type.modifier = kStrictInput;
        flow_ = {Branch(true, plan_.sources.size(), row.size(), positionsIn(row))};
        if (table.rules) table.rules->timeDigits = timeDigitsAt(scan, row);
        if (keepsChangedRows(table)) FS_TRY_STATUS(addChangeStage(scan, table, row));
        if (scan.computedTime && node_.needed.contains(*scan.time))
            flow_[0].define({{*scan.time, *scan.computedTime}});
        plan_.sources.push_back(std::move(table));
        return {};
    }

    Status operator()(const UnitNode& /*unit*/)
    {
        if (plan_.sources.empty())
            return invalidAt(node_.at,
                             "the job reads no table: add a source, because constant rows appear "
                             "with its first record");
        addSeed({literalOf(TypeKind::kBoolean, 1)}, graph_, stage_);
        return addStage(GroupOperator{.keepsEmpty = true}, {});
    }

    Status operator()(const FilterNode& filter)
    {
        for (Branch& branch : flow_)
            branch.filter(*conjunctionOf(filter.conjuncts));
        return {};
    }

    Status operator()(const ProjectNode& project)
    {
        for (Branch& branch : flow_)
            branch.define(project.values);
        return {};
    }

    Status operator()(const UnionNode& /*all*/)
    {
        for (const Branch& branch : flows_.at(node_.inputs[1]))
            flow_.push_back(branch);
        if (flow_.size() <= kUnionInputsMax) return {};
        return tooLargeAt(node_.at, "the union", kUnionInputsMax, "inputs");
    }

    Status operator()(const UnnestNode& unnest)
    {
        for (Branch& branch : flow_) {
            branch.materialize();
            branch.append(unnest.added, graph_);
            branch.addStep(
                UnnestStep{branch.positioned(unnest.array), unnest.outer, unnest.added.size() > 1});
        }
        return {};
    }

    Status operator()(const WindowNode& window)
    {
        if (window.spec.everyMs == 0)
            return refusedAt(node_.at, "session() without its own GROUP BY",
                             "group by window_start and window_end in the same SELECT, and use "
                             "them only in the select list and HAVING");
        // A stage between would change which rows are late.
        constexpr std::int64_t kOverlapAtEdgeMax = 16;
        if (window.spec.overlap() > kOverlapAtEdgeMax && node_.traits.times.empty())
            return addWindowStage(window);
        for (Branch& branch : flow_) {
            branch.materialize();
            branch.append({window.bounds[0], window.bounds[1]}, graph_);
            branch.addStep(
                WindowStep{idOf(branch.positioned(graph_.column(window.time))), window.spec});
        }
        FS_TRY(const ProjectNode windowTime, windowTimeOf(window, node_, graph_));
        return (*this)(windowTime);
    }

    Status operator()(const ArrivalNode& arrival)
    {
        if (!node_.needed.contains(arrival.column)) return {};
        if (node_.traits.retracts)
            return refusedAt(node_.at, "proctime() on rows that are updated",
                             "call it on a table without an envelope, before any aggregate, top-N "
                             "or outer join");
        for (Branch& branch : flow_) {
            branch.append({arrival.column}, graph_);
            branch.addStep(ArrivalStep{});
        }
        return {};
    }

    Status operator()(const LookupNode& lookup)
    {
        LookupStep pruned = lookup.step;
        Scalars row;
        for (std::size_t& key : pruned.keyColumns)
            key = placeIn(row, graph_.column(key));
        const ColumnSet tested = columnsOf(lookup.conjuncts);
        for (const ColumnId id : lookup.columns)
            if (node_.needed.contains(id) || tested.contains(id)) placeIn(row, graph_.column(id));
        pruned.columns = fieldsOf(row, graph_);
        for (Branch& branch : flow_) {
            branch.materialize();
            for (const Scalar& column : row)
                branch.append({idOf(column)}, graph_);
            LookupStep step = pruned;
            for (Scalar& key : step.keys)
                key = branch.positioned(key);
            if (const auto condition = conjunctionOf(lookup.conjuncts))
                step.condition = branch.positioned(*condition);
            if (lookup.matchNumber) branch.append({*lookup.matchNumber}, graph_);
            branch.addStep(std::move(step));
        }
        return lookup.matchNumber ? addRecallStage(lookup, row) : Status{};
    }

    Status operator()(const ClockNode& clock)
    {
        InputRow row = wholeRowOf(*node_.inputs[0], graph_);
        addSide(*node_.inputs[0], row, std::nullopt);
        for (StageInput& input : stage_.inputs)
            input.clock = Clock::kWall;
        Definitions positions = positionsIn(row.values);
        positions[clock.clock] = Scalar::column(row.values.size(), graph_.field(clock.clock).type);
        ClockOperator operation{conjunctionOf(clock.begins), conjunctionOf(clock.lasts)};
        for (std::optional<Scalar>* const condition : {&operation.begins, &operation.lasts})
            if (*condition) *condition = substituted(**condition, positions);
        for (const auto& [id, test] : clock.tests) {
            operation.tests.push_back(substituted(test, positions));
            row.values.push_back(graph_.column(id));
        }
        return addStage(std::move(operation), row.values);
    }

    Status operator()(const WatermarkNode& watermark)
    {
        InputRow row = wholeRowOf(*node_.inputs[0], graph_);
        addSide(*node_.inputs[0], row, watermark.time);
        row.values.push_back(graph_.column(watermark.added));
        return addStage(WatermarkOperator{}, row.values);
    }

    Status operator()(const JoinNode& join)
    {
        ColumnSet needed = node_.needed;
        needed.merge(columnsOf(join.conjuncts));
        Scalars combined;
        JoinOperator operation = join.join;
        for (const std::size_t side : {0U, 1U}) {
            InputRow row = neededOf(*node_.inputs[side], needed, graph_);
            row.addKey(join.keys[side]);
            if (side == 1 && join.versions && join.versions->deletedAt)
                operation.deletedAt = placeIn(row.values, graph_.column(*join.versions->deletedAt));
            addSide(*node_.inputs[side], row, join.times[side]);
            combined.insert(combined.end(), row.values.begin(), row.values.end());
        }
        if (const auto condition = conjunctionOf(join.conjuncts))
            operation.condition = substituted(*condition, positionsIn(combined));
        if (operation.kind >= JoinKind::kSemi) combined.resize(stage_.inputs[0].columns.size());
        return addStage(std::move(operation), combined);
    }

    Status operator()(const GroupNode& group)
    {
        InputRow row;
        Scalars emitted;
        for (const auto& [id, value] : group.keys) {
            row.addKey({value});
            emitted.push_back(graph_.column(id));
        }
        GroupOperator operation{row.addCalls(group.calls, graph_)};
        const bool hasBounds = group.window && !group.window->bounds.empty();
        if (group.window) {
            operation.window = group.window->spec;
            for (const std::size_t i : {0U, 1U})
                emitted.push_back(hasBounds ? graph_.column(group.window->bounds[i])
                                            : literalOf(TypeKind::kTimestamp, kNullCell));
        }
        operation.keepsEmpty = group.keepsEmpty;
        if (group.keepsEmpty) row.values.push_back(literalOf(TypeKind::kBoolean, 1));
        addSide(*node_.inputs[0], row,
                group.window ? std::optional(group.window->time) : std::nullopt);
        if (group.keepsEmpty) addSeed(row.values, graph_, stage_);
        for (const BoundCall& call : group.calls)
            emitted.push_back(graph_.column(call.result));
        FS_TRY_STATUS(addStage(std::move(operation), emitted));
        if (!hasBounds) return {};
        FS_TRY(const ProjectNode windowTime, windowTimeOf(*group.window, node_, graph_));
        return (*this)(windowTime);
    }

    Status operator()(const OverNode& over)
    {
        InputRow row = neededOf(*node_.inputs[0], node_.needed, graph_);
        OverOperator operation{row.addFrame(over.frame), over.frame.preceding, over.frame.withPeers,
                               row.addCalls(over.calls, graph_), over.frame.range};
        addSide(*node_.inputs[0], row, over.time);
        for (const BoundCall& call : over.calls)
            row.values.push_back(graph_.column(call.result));
        return addStage(std::move(operation), row.values);
    }

    Status operator()(const TopNode& top)
    {
        InputRow row = neededOf(*node_.inputs[0], node_.needed, graph_);
        TopOperator operation = top.top;
        operation.order = row.addFrame(top.frame);
        operation.emitsRank = operation.limit > 1 && node_.needed.contains(top.rank);
        addSide(*node_.inputs[0], row, top.time);
        if (operation.emitsRank) row.values.push_back(graph_.column(top.rank));
        FS_TRY_STATUS(addStage(operation, row.values));
        if (operation.limit == 1) flow_[0].define({{top.rank, literalOf(TypeKind::kBigint, 1)}});
        return {};
    }

    Status operator()(const UpsertNode& upsert)
    {
        if (upsert.isApplied) return {};
        const ScanNode* const scan = upsert.ofView ? nullptr : scanBelow(node_.inputs[0]);
        const bool isVersioned = scan != nullptr && scan->isVersioned;
        ColumnSet needed = node_.needed;
        if (isVersioned) needed.erase(*scan->deletedAt);
        InputRow row = neededOf(*node_.inputs[0], needed, graph_);
        row.addKey(upsert.key);
        const std::size_t time = isVersioned ? placeIn(row.values, graph_.column(*scan->time)) : 0;
        addSide(*node_.inputs[0], row, std::nullopt);
        UpsertOperator operation{.emitsVersions = isVersioned};
        const bool mayLackValues =
            !upsert.ofView && hasTextBesidesKey(fieldsOf(row.values, graph_), row.key);
        if (isVersioned) {
            stage_.inputs[0].timeColumn = time;
            row.values.push_back(graph_.column(*scan->deletedAt));
        }
        if (!mayLackValues) return addStage(std::move(operation), row.values);
        operation.placeholders = upsert.placeholders;
        operation.changes = {.name = upsert.table, .key = row.key, .isSharded = true};
        FS_TRY_STATUS(addStage(std::move(operation), row.values));
        return addFaultColumn(row.values);
    }

private:
    // The edge would repeat all rows of a block at once. A stage does so in portions.
    Status addWindowStage(const WindowNode& window)
    {
        InputRow row = wholeRowOf(*node_.inputs[0], graph_);
        const std::size_t time = placeIn(row.values, graph_.column(window.time));
        if (!node_.traits.retracts) row.key.clear();
        addSide(*node_.inputs[0], row, std::nullopt);
        FS_TRY_STATUS(addStage(PassOperator{}, row.values));
        for (const std::size_t i : {0U, 1U})
            row.values.push_back(graph_.column(window.bounds[i]));
        Stage& stage = plan_.stages.back();
        stage.steps = {WindowStep{time, window.spec}};
        stage.columns = fieldsOf(row.values, graph_);
        stage.isRevised = true;
        flow_ = {
            Branch(false, plan_.stages.size() - 1, row.values.size(), positionsIn(row.values))};
        FS_TRY(const ProjectNode windowTime, windowTimeOf(window, node_, graph_));
        return (*this)(windowTime);
    }

    Status addRecallStage(const LookupNode& lookup, const Scalars& found)
    {
        InputRow row = wholeRowOf(*node_.inputs[0], graph_);
        const Scalar number = graph_.column(*lookup.matchNumber);
        row.values.insert(row.values.end(), found.begin(), found.end());
        row.values.push_back(number);
        addSide(node_, row, std::nullopt);
        FS_TRY_STATUS(addStage(RecallOperator{}, row.values));
        FS_TRY(const Scalar matches, makeCall(">", {number, literalOf(TypeKind::kBigint, 0)}));
        if (!lookup.step.outer) flow_[0].filter(matches);
        return {};
    }

    Status addChangeStage(const ScanNode& scan, SourceTable& table, Scalars row)
    {
        if (plan_.stages.size() == Plan::kStagesMax)
            return tooLargeAt(node_.at, "the job", Plan::kStagesMax, "stages");
        Stage& stage = plan_.stages.emplace_back(
            planChangeStage(table, plan_.sources.size(), scan.isVersioned));
        if (scan.isVersioned) {
            if (!scan.computedTime)
                stage.inputs[0].timeColumn = placeIn(row, graph_.column(*scan.time));
            row.push_back(graph_.column(*scan.deletedAt));
            stage.emitted.push_back(graph_.field(*scan.deletedAt));
        }
        return addFaultColumn(row);
    }

    // Readers of the newest stage drop the rows that report a fault, after the edge has seen them.
    Status addFaultColumn(const Scalars& row)
    {
        Stage& stage = plan_.stages.back();
        stage.emitted.push_back({"$fault", {TypeKind::kText}});
        stage.columns = stage.emitted;
        FS_TRY(Scalar isRow, makeCall("is_null", {Scalar::column(row.size(), {TypeKind::kText})}));
        flow_ = {Branch(false, plan_.stages.size() - 1, row.size() + 1, positionsIn(row))};
        flow_[0].addStep(FilterStep{std::move(isRow)});
        return {};
    }

    void addSide(const Node& from, InputRow& row, std::optional<ColumnId> time)
    {
        const std::uint8_t side = stage_.inputs.empty() ? 0 : 1;
        const std::size_t timeColumn = time ? placeIn(row.values, graph_.column(*time)) : 0;
        for (Branch branch : flows_.at(&from)) {
            StageInput& input = stage_.inputs.emplace_back(branch.finish(row.values));
            input.columns = fieldsOf(row.values, graph_);
            input.key = row.key;
            input.retracts = input.fromSource
                                 ? plan_.sources[input.from].envelope != Envelope::kNone
                                 : plan_.stages[input.from].retracts;
            input.side = side;
            if (!time) continue;
            input.timeColumn = timeColumn;
            if (!from.traits.times.contains(*time)) continue;  // see JoinOperator::corrects
            input.delayMs = from.traits.times.at(*time).delayMs;
            input.clock = from.traits.times.at(*time).clock;
        }
    }

    Status addStage(Operator operation, const Scalars& emitted)
    {
        if (plan_.stages.size() == Plan::kStagesMax)
            return tooLargeAt(node_.at, "the job", Plan::kStagesMax, "stages");
        stage_.operation = std::move(operation);
        stage_.emitted = stage_.columns = fieldsOf(emitted, graph_);
        stage_.retracts = node_.traits.retracts;
        stage_.ttlMs = node_.ttlMs;
        stage_.reason = node_.reason;
        stage_.isRevised = std::holds_alternative<GroupOperator>(stage_.operation)
                           || std::holds_alternative<JoinOperator>(stage_.operation)
                           || std::holds_alternative<OverOperator>(stage_.operation);
        flow_ = {Branch(false, plan_.stages.size(), emitted.size(), positionsIn(emitted))};
        plan_.stages.push_back(std::move(stage_));
        return {};
    }

    const Node& node_;
    const Graph& graph_;
    const Flows& flows_;
    Plan& plan_;
    Flow& flow_;
    Stage stage_;
};

}  // namespace

Result<Plan> buildStages(Graph& graph, std::int64_t reachMs)
{
    Plan plan;
    plan.reachMs = reachMs;
    Flows flows;
    // Sources come in the order of their declarations, which a change of the query does not affect.
    std::map<std::pair<std::size_t, std::size_t>, const Node*> order;
    for (const Node* const node : graph.sorted())
        order[std::holds_alternative<ScanNode>(node->operation)
                  ? std::pair(node->at.line, node->at.column)
                  : std::pair(SIZE_MAX, order.size())] = node;
    for (const auto& [place, node] : order)
        FS_TRY_STATUS(Lowering(*node, graph, flows, plan).lower());
    for (const Root& root : graph.roots)
        Lowering(*root.node, graph, flows, plan).addOutput(root);
    fuseStages(plan);
    if (plan.stages.size() > Plan::kStagesMax)
        return tooLargeAt(graph.roots.back().at, "the job", Plan::kStagesMax, "stages");
    nameStages(plan);
    return plan;
}

}  // namespace foreshard::sql::planner
