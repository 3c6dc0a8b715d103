#include "engine/query/sql/binding/decorrelate.h"

#include "engine/query/sql/binding/bind_expression.h"

#include <algorithm>
#include <utility>

namespace foreshard::sql::planner {
namespace {

// Finds the nodes that use the outer columns.
class Correlation {
public:
    explicit Correlation(const ColumnSet& outer) : outer_(outer) {}

    // In the node or below it.
    const ColumnSet& usedBy(Node* node)
    {
        if (const auto known = used_.find(node); known != used_.end()) return known->second;
        ColumnSet used = usedIn(node);
        for (Node* const input : node->inputs)
            used.merge(ColumnSet(usedBy(input)));
        return used_[node] = std::move(used);
    }

    // Whether only conditions use the outer columns, and all can move above the node.
    bool canLift(Node* node)
    {
        if (usedBy(node).empty()) return true;
        const auto* const join = std::get_if<JoinNode>(&node->operation);
        const auto* const project = std::get_if<ProjectNode>(&node->operation);
        if (conditionsOf(node) != nullptr)
            return std::ranges::all_of(node->inputs,
                                       [this](Node* input) { return canLift(input); });
        const bool keepsFirstInput =
            join != nullptr
                ? join->join.kind != JoinKind::kRight && join->join.kind != JoinKind::kFull
                      && usedBy(node->inputs[1]).empty()
                : (project != nullptr && !project->hidesInput)
                      || std::holds_alternative<ArrivalNode>(node->operation);
        return keepsFirstInput && usedIn(node).empty() && canLift(node->inputs[0]);
    }

    // REQUIRES: canLift(node).
    void lift(Node* node, Scalars& lifted)
    {
        if (usedBy(node).empty()) return;
        for (Node* const input : node->inputs)
            lift(input, lifted);
        Scalars* const own = conditionsOf(node);
        if (own == nullptr) return;
        for (Scalar& conjunct : std::exchange(*own, {}))
            (usesAny(conjunct, outer_) ? lifted : *own).push_back(std::move(conjunct));
    }

private:
    // Of a filter or an inner join.
    static Scalars* conditionsOf(Node* node)
    {
        if (auto* const filter = std::get_if<FilterNode>(&node->operation))
            return &filter->conjuncts;
        auto* const join = std::get_if<JoinNode>(&node->operation);
        return join != nullptr && join->join.kind == JoinKind::kInner ? &join->conjuncts : nullptr;
    }

    ColumnSet usedIn(Node* node) const
    {
        ColumnSet used;
        forEachExpression(node->operation, [&used](Scalar& value) { addColumns(value, used); });
        std::erase_if(used, [this](ColumnId id) { return !outer_.contains(id); });
        return used;
    }

    const ColumnSet& outer_;
    std::map<const Node*, ColumnSet> used_;
};

// Evaluates the subquery for all distinct values of the outer columns, its *domain*, at once. Every
// row carries a copy of its value. There may also be rows for values that no outer row has.
class DomainRewriter {
public:
    struct Rewritten {
        Node* node = nullptr;
        Definitions copies = {};  // by outer column: a column of the node
    };

    DomainRewriter(Graph& graph, Node* outerRows, Correlation& correlation, Node* query)
        : graph_(graph),
          outerRows_(outerRows),
          correlation_(correlation),
          outer_(correlation.usedBy(query)),
          at_(query->at)
    {
    }

    bool usesDomain() const { return domain_.node != nullptr; }

    Result<Rewritten> rewrite(Node* node)
    {
        FS_TRY_STATUS(graph_.checkSize(at_));
        if (!isCorrelated(node)) return withDomain(node);
        if (const auto done = done_.find(node); done != done_.end()) return done->second;
        FS_TRY(Rewritten rewritten, rewriteCorrelated(*node));
        return done_[node] = std::move(rewritten);
    }

    // That two sets of copies belong to the same outer value.
    Status addEqualities(const Definitions& left, const Definitions& right,
                         Scalars& conjuncts) const
    {
        for (const auto& [id, copy] : right) {
            FS_TRY(const Scalar differs, callAt(at_, "is_distinct", {left.at(id), copy}));
            FS_TRY(conjuncts.emplace_back(), callAt(at_, "not", {differs}));
        }
        return {};
    }

    Definitions outerColumns() const
    {
        Definitions columns;
        for (const ColumnId id : outer_)
            columns[id] = graph_.column(id);
        return columns;
    }

private:
    bool isCorrelated(Node* node) const { return !correlation_.usedBy(node).empty(); }

    // Adds new columns with these values to `definitions`.
    Definitions copyInto(Definitions& definitions, const Definitions& values)
    {
        Definitions copies;
        for (const auto& [outer, value] : values) {
            const ColumnId id = graph_.addColumn(graph_.field(outer));
            definitions[id] = value;
            copies[outer] = graph_.column(id);
        }
        return copies;
    }

    // The earliest rows that have all values. Later joins would only add retractions, and a join
    // that is shared with the domain would not get its condition from WHERE.
    Node* domainSource() const
    {
        for (Node* node = outerRows_;;) {
            const auto* const join = std::get_if<JoinNode>(&node->operation);
            const auto* const project = std::get_if<ProjectNode>(&node->operation);
            const JoinKind kind = join == nullptr ? JoinKind::kFull : join->join.kind;
            const bool keepsFirst = kind == JoinKind::kInner || kind == JoinKind::kLeft
                                    || (project != nullptr && !project->hidesInput);
            if (keepsFirst && isSubset(outer_, node->inputs[0]->columns))
                node = node->inputs[0];
            else if (kind == JoinKind::kInner && isSubset(outer_, node->inputs[1]->columns))
                node = node->inputs[1];
            else
                return node;
        }
    }

    Rewritten readDomain()
    {
        if (!usesDomain()) {
            GroupNode distinct;
            domain_.copies = copyInto(distinct.keys, outerColumns());
            domain_.node = graph_.add(std::move(distinct), {domainSource()}, at_);
        }
        ProjectNode renamed{{}, true};
        Definitions copies = copyInto(renamed.values, domain_.copies);
        return {graph_.add(std::move(renamed), {domain_.node}, at_), std::move(copies)};
    }

    Rewritten withDomain(Node* node)
    {
        Rewritten rows = readDomain();
        if (!std::holds_alternative<UnitNode>(node->operation))
            rows.node = graph_.add(JoinNode{}, {rows.node, node}, at_);
        return rows;
    }

    static Operation withCopies(Operation operation, const Definitions& copies)
    {
        forEachExpression(operation,
                          [&copies](Scalar& value) { value = substituted(value, copies); });
        return operation;
    }

    Result<Rewritten> rewriteCorrelated(const Node& node)
    {
        if (std::holds_alternative<JoinNode>(node.operation)) return rewriteJoin(node);
        if (std::holds_alternative<UnionNode>(node.operation)) return rewriteUnion(node);
        FS_TRY(const std::optional<Rewritten> equated, byEqualities(node));
        if (equated) return *equated;
        FS_TRY(Rewritten rows, rewrite(node.inputs[0]));
        Operation operation = withCopies(node.operation, rows.copies);
        if (auto* const group = std::get_if<GroupNode>(&operation))
            return rewriteGroup(std::move(*group), rows, node.at);
        if (auto* const over = std::get_if<OverNode>(&operation)) {
            for (const auto& [id, copy] : rows.copies)
                over->frame.partition.push_back(copy);
        }
        auto* const project = std::get_if<ProjectNode>(&operation);
        if (project != nullptr && project->hidesInput)
            rows.copies = copyInto(project->values, rows.copies);
        rows.node = graph_.add(std::move(operation), {rows.node}, node.at);
        return rows;
    }

    // A filter that equates every outer column with a value of its rows needs no domain.
    Result<std::optional<Rewritten>> byEqualities(const Node& node)
    {
        const auto* const filter = std::get_if<FilterNode>(&node.operation);
        if (filter == nullptr || isCorrelated(node.inputs[0])) return {std::nullopt};
        Definitions values;
        Scalars conjuncts;
        for (const Scalar& conjunct : filter->conjuncts) {
            const auto test = comparisonOf(conjunct, outer_);
            const bool equates = test && test->name == "=" && isColumn(test->left)
                                 && test->left.type == test->right.type
                                 && usesOnly(test->right, node.inputs[0]->columns);
            if (!equates || !values.try_emplace(idOf(test->left), test->right).second)
                conjuncts.push_back(conjunct);
        }
        if (values.size() < outer_.size()) return {std::nullopt};
        Definitions computed;
        Rewritten rows;
        for (const auto& [id, value] : values) {
            rows.copies[id] =
                graph_.column(graph_.columnFor(value, graph_.field(id).name, computed));
            FS_TRY(const Scalar isNull, callAt(at_, "is_null", {rows.copies[id]}));
            FS_TRY(conjuncts.emplace_back(), callAt(at_, "not", {isNull}));
        }
        rows.node = graph_.add(withCopies(FilterNode{std::move(conjuncts)}, rows.copies),
                               {graph_.extend(node.inputs[0], std::move(computed))}, node.at);
        return {std::move(rows)};
    }

    Result<Rewritten> rewriteGroup(GroupNode group, const Rewritten& input, TextPosition at)
    {
        Definitions copies = copyInto(group.keys, input.copies);
        if (!std::exchange(group.keepsEmpty, false))
            return Rewritten{graph_.add(std::move(group), {input.node}, at), std::move(copies)};
        Definitions counts;
        for (BoundCall& call : group.calls) {
            if (call.function != "count") continue;
            const ColumnId padded = graph_.addColumn(graph_.field(call.result));
            FS_TRY(
                counts[std::exchange(call.result, padded)],
                callAt(at, "coalesce", {graph_.column(padded), literalOf(TypeKind::kBigint, 0)}));
        }
        Rewritten all = readDomain();
        JoinNode join{{.kind = JoinKind::kLeft}};
        FS_TRY_STATUS(addEqualities(all.copies, copies, join.conjuncts));
        Node* const groups = graph_.add(std::move(group), {input.node}, at);
        all.node =
            graph_.extend(graph_.add(std::move(join), {all.node, groups}, at), std::move(counts));
        return all;
    }

    Result<Rewritten> rewriteUnion(const Node& node)
    {
        FS_TRY(const Rewritten first, rewrite(node.inputs[0]));
        FS_TRY(const Rewritten second, rewrite(node.inputs[1]));
        Definitions ofFirst;
        Definitions ofSecond;
        Definitions copies = copyInto(ofFirst, first.copies);
        for (const auto& [id, copy] : copies)
            ofSecond[idOf(copy)] = second.copies.at(id);
        return Rewritten{graph_.add(UnionNode{},
                                    {graph_.extend(first.node, std::move(ofFirst)),
                                     graph_.extend(second.node, std::move(ofSecond))},
                                    node.at),
                         std::move(copies)};
    }

    // A side needs the domain if it uses the outer columns, or if its rows can appear alone.
    Result<Rewritten> rewriteJoin(const Node& node)
    {
        const JoinKind kind = std::get<JoinNode>(node.operation).join.kind;
        Rewritten left{node.inputs[0]};
        Rewritten right{node.inputs[1]};
        if (isCorrelated(right.node) || kind == JoinKind::kRight || kind == JoinKind::kFull) {
            FS_TRY(right, rewrite(right.node));
        }
        if (isCorrelated(left.node) || right.copies.empty()
            || (kind != JoinKind::kInner && kind != JoinKind::kRight)) {
            FS_TRY(left, rewrite(left.node));
        }
        Definitions copies =
            (left.copies.empty() || kind == JoinKind::kRight ? right : left).copies;
        Operation join = withCopies(node.operation, copies);
        if (!left.copies.empty())
            FS_TRY_STATUS(
                addEqualities(left.copies, right.copies, std::get<JoinNode>(join).conjuncts));
        Definitions merged;
        if (kind == JoinKind::kFull) {
            for (auto& [id, copy] : copies) {
                FS_TRY(copy, callAt(at_, "coalesce", {copy, right.copies.at(id)}));
            }
            copies = copyInto(merged, copies);
        }
        Node* const joined = graph_.add(std::move(join), {left.node, right.node}, node.at);
        return Rewritten{graph_.extend(joined, std::move(merged)), std::move(copies)};
    }

    Graph& graph_;
    Node* outerRows_;
    Correlation& correlation_;
    ColumnSet outer_;
    TextPosition at_;
    Rewritten domain_;
    std::map<const Node*, Rewritten> done_;
};

}  // namespace

ColumnSet outerColumnsOf(Node* query, const ColumnSet& outer)
{
    return Correlation(outer).usedBy(query);
}

Result<JoinInput> decorrelate(Graph& graph, Node* outerRows, Node* query)
{
    Correlation correlation(outerRows->columns);
    JoinInput input{query};
    if (correlation.canLift(query)) {
        correlation.lift(query, input.conjuncts);
        return input;
    }
    DomainRewriter rewriter(graph, outerRows, correlation, query);
    FS_TRY(const DomainRewriter::Rewritten rows, rewriter.rewrite(query));
    input.node = rows.node;
    input.readsOuterRows = rewriter.usesDomain();
    FS_TRY_STATUS(rewriter.addEqualities(rewriter.outerColumns(), rows.copies, input.conjuncts));
    return input;
}

}  // namespace foreshard::sql::planner
