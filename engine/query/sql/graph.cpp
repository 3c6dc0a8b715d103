#include "engine/query/sql/graph.h"

#include "engine/common/base/overloaded.h"
#include "engine/query/pipeline/scalar/functions.h"

#include <algorithm>

namespace foreshard::sql::planner {
namespace {

void listColumns(Node& node)
{
    ColumnSet& columns = node.columns;
    if (!node.inputs.empty()) columns = node.inputs[0]->columns;
    const auto append = [&](const auto& more) { columns.insert(more.begin(), more.end()); };
    const auto define = [&](const Definitions& values, const std::vector<BoundCall>& calls) {
        for (const auto& value : values)
            columns.insert(value.first);
        for (const BoundCall& call : calls)
            columns.insert(call.result);
    };
    std::visit(
        Overloaded{[&](const ScanNode& scan) { append(scan.columns); },
                   [&](const WatermarkNode& watermark) { columns.insert(watermark.added); },
                   [&](const ClockNode& clock) { define(clock.tests, {}); },
                   [&](const ProjectNode& project) {
                       if (project.hidesInput) columns.clear();
                       define(project.values, {});
                   },
                   [&](const UnnestNode& unnest) { append(unnest.added); },
                   [&](const WindowNode& window) { append(window.bounds); },
                   [&](const ArrivalNode& arrival) { columns.insert(arrival.column); },
                   [&](const LookupNode& lookup) { append(lookup.columns); },
                   [&](const JoinNode& join) {
                       if (join.join.kind < JoinKind::kSemi) append(node.inputs[1]->columns);
                   },
                   [&](const GroupNode& group) {
                       columns.clear();
                       define(group.keys, group.calls);
                       if (group.window) append(group.window->bounds);
                   },
                   [&](const OverNode& over) { define({}, over.calls); },
                   [&](const TopNode& top) { columns.insert(top.rank); }, [](const FilterNode&) {},
                   [](const UnitNode&) {}, [](const UnionNode&) {}, [](const UpsertNode&) {}},
        node.operation);
}

void addInOrder(Node* node, std::vector<Node*>& order)
{
    if (node->consumers++ > 0) return;
    for (Node* const input : node->inputs)
        addInOrder(input, order);
    order.push_back(node);
}

}  // namespace

void forEachExpression(Operation& operation, const std::function<void(Scalar&)>& visit)
{
    const auto all = [&visit](Scalars& values) { std::ranges::for_each(values, visit); };
    const auto defined = [&visit](Definitions& values) {
        for (auto& value : values)
            visit(value.second);
    };
    const auto called = [&](std::vector<BoundCall>& calls) {
        for (BoundCall& call : calls) {
            all(call.arguments);
            if (call.filter) visit(*call.filter);
            for (BoundOrder& key : call.order)
                visit(key.value);
        }
    };
    std::visit(Overloaded{[&](FilterNode& filter) { all(filter.conjuncts); },
                          [&](ProjectNode& project) { defined(project.values); },
                          [&](UnnestNode& unnest) { visit(unnest.array); },
                          [&](LookupNode& lookup) { all(lookup.conjuncts); },
                          [&](JoinNode& join) { all(join.conjuncts); },
                          [&](GroupNode& group) {
                              defined(group.keys);
                              called(group.calls);
                          },
                          [&](OverNode& over) {
                              all(over.frame.partition);
                              for (BoundOrder& key : over.frame.order)
                                  visit(key.value);
                              called(over.calls);
                          },
                          [](auto& /*other*/) {}},
               operation);
}

Scalars BoundCall::expressions() const
{
    Scalars all = arguments;
    if (filter) all.push_back(*filter);
    for (const BoundOrder& key : order)
        all.push_back(key.value);
    return all;
}

bool BoundCall::isLike(const BoundCall& other) const
{
    return other.function == function && other.arguments == arguments && other.filter == filter
           && other.distinct == distinct && other.collects == collects && other.order == order;
}

ScanNode* scanBelow(Node* node)
{
    while (!node->inputs.empty())
        node = node->inputs[0];
    return std::get_if<ScanNode>(&node->operation);
}

bool Traits::hasKeyWithin(const ColumnSet& columns) const
{
    for (const ColumnSet& key : keys)
        if (isSubset(key, columns)) return true;
    return false;
}

Node* Graph::add(Operation operation, std::vector<Node*> inputs, TextPosition at)
{
    nodes_.push_back({std::move(operation), std::move(inputs), at, ttlMs});
    Node& node = nodes_.back();
    listColumns(node);
    for (const Node* const input : node.inputs)
        node.depth = std::max(node.depth, input->depth + 1);
    depth_ = std::max(depth_, node.depth);
    return &node;
}

Graph Graph::copy() const
{
    Graph other;
    other.roots = roots;
    other.ttlMs = ttlMs;
    other.nodes_ = nodes_;
    other.fields_ = fields_;
    std::map<const Node*, Node*> places;
    for (std::size_t i = 0; i < nodes_.size(); ++i)
        places[&nodes_[i]] = &other.nodes_[i];
    for (Node& node : other.nodes_)
        for (Node*& input : node.inputs)
            input = places.at(input);
    for (Root& root : other.roots)
        root.node = places.at(root.node);
    other.unit_ = places[unit_];
    return other;
}

Node* Graph::filter(Node* input, Scalars conjuncts)
{
    return conjuncts.empty() ? input : add(FilterNode{std::move(conjuncts)}, {input}, input->at);
}

Node* Graph::extend(Node* input, Definitions values)
{
    return values.empty() ? input : add(ProjectNode{std::move(values)}, {input}, input->at);
}

Node* Graph::unit(TextPosition at)
{
    if (unit_ == nullptr) unit_ = add(UnitNode{}, {}, at);
    return unit_;
}

Graph::Copies Graph::repeat(Node* input, Scalar array)
{
    const ColumnList added{addColumn({"element", {TypeKind::kJson}}),
                           addColumn({"copy", {TypeKind::kBigint}})};
    return {add(UnnestNode{std::move(array), false, added}, {input}, input->at), column(added[1])};
}

Graph::Copies Graph::repeat(Node* input, std::size_t times)
{
    FS_CHECK(times > 0);
    if (times == 1) return {input, literalOf(TypeKind::kBigint, 1)};
    Scalar array{Scalar::Kind::kLiteral, {TypeKind::kJson}, 0, "[1"};
    for (std::size_t i = 2; i <= times; ++i)
        array.text += ',' + std::to_string(i);
    array.text += ']';
    return repeat(input, std::move(array));
}

std::vector<Node*> Graph::sorted()
{
    for (Node& node : nodes_)
        node.consumers = 0;
    std::vector<Node*> order;
    for (const Root& root : roots)
        addInOrder(root.node, order);
    return order;
}

Status Graph::checkSize(TextPosition at) const
{
    if (depth_ > kNestedOperationsMax)
        return tooLargeAt(at, "the query", kNestedOperationsMax, "nested operations");
    if (nodes_.size() <= kOperationsMax) return {};
    return tooLargeAt(at, "the job", kOperationsMax, "operations");
}

ColumnId Graph::addColumn(Field field)
{
    fields_.push_back(std::move(field));
    return fields_.size() - 1;
}

ColumnId Graph::columnFor(const Scalar& value, const std::string& name, Definitions& definitions)
{
    if (isColumn(value)) return idOf(value);
    const ColumnId id = addColumn({name, value.type});
    definitions[id] = value;
    return id;
}

std::string Graph::describe(const Scalar& value) const
{
    // PostgreSQL's sum and avg read a BIGINT column in this way, which changes no value.
    if (value.kind == Scalar::Kind::kCall && value.text == "cast" && value.type.scale == 0
        && value.type.kind == TypeKind::kDecimal
        && value.arguments[0].type.kind == TypeKind::kBigint)
        return describe(value.arguments[0]);
    const std::string text = isColumn(value) ? field(idOf(value)).name : scalarText(value, fields_);
    return text.size() <= kNameBytesMax ? text : "expression";
}

}  // namespace foreshard::sql::planner
