#include "engine/query/sql/graph.h"

#include "engine/common/base/overloaded.h"
#include "engine/query/pipeline/scalar/functions.h"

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
                   [](const UnionNode&) {}, [](const UpsertNode&) {}},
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

bool Traits::hasKeyWithin(const ColumnSet& columns) const
{
    for (const ColumnSet& key : keys)
        if (isSubset(key, columns)) return true;
    return false;
}

Node* Graph::add(Operation operation, std::vector<Node*> inputs, TextPosition at)
{
    nodes_.push_back({std::move(operation), std::move(inputs), at});
    listColumns(nodes_.back());
    return &nodes_.back();
}

Node* Graph::filter(Node* input, Scalars conjuncts)
{
    return conjuncts.empty() ? input : add(FilterNode{std::move(conjuncts)}, {input}, input->at);
}

Node* Graph::extend(Node* input, Definitions values)
{
    return values.empty() ? input : add(ProjectNode{std::move(values)}, {input}, input->at);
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
    const std::string text = isColumn(value) ? field(idOf(value)).name : scalarText(value, fields_);
    return text.size() <= kNameBytesMax ? text : "expression";
}

}  // namespace foreshard::sql::planner
