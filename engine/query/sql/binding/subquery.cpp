#include "engine/query/sql/binding/subquery.h"

#include "engine/query/pipeline/scalar/functions.h"
#include "engine/query/sql/binding/bind_expression.h"
#include "engine/query/sql/binding/decorrelate.h"

#include <utility>

namespace foreshard::sql::planner {
namespace {

const ProjectNode* appendedValuesOf(const Node* node)
{
    const auto* const project = std::get_if<ProjectNode>(&node->operation);
    return project != nullptr && !project->hidesInput ? project : nullptr;
}

Node* withoutSelectList(Node* query)
{
    while (appendedValuesOf(query) != nullptr)
        query = query->inputs[0];
    return query;
}

Result<JoinInput> joinInputOf(Node* rows, Node* query, Catalog& catalog, TextPosition at)
{
    FS_TRY(JoinInput input, decorrelate(catalog.graph, rows, query));
    if (input.readsOuterRows && catalog.joinTtlMs > 0)
        return refusedAt(at, "join_ttl with this correlated subquery",
                         "SET join_ttl = '0' before this statement");
    return input;
}

Node* addJoin(Node* rows, const JoinInput& input, JoinNode join, Catalog& catalog, TextPosition at)
{
    join.join.ttlMs = catalog.joinTtlMs;
    join.conjuncts.insert(join.conjuncts.begin(), input.conjuncts.begin(), input.conjuncts.end());
    return catalog.graph.add(std::move(join), {rows, input.node}, at);
}

// Applies a query that reads no table directly to the rows. Null for any other query.
Node* appliedTo(Node* rows, const Node* query, Graph& graph)
{
    if (std::holds_alternative<UnitNode>(query->operation)) return rows;
    if (appendedValuesOf(query) == nullptr && !std::holds_alternative<FilterNode>(query->operation)
        && !std::holds_alternative<UnnestNode>(query->operation))
        return nullptr;
    Node* const input = appliedTo(rows, query->inputs[0], graph);
    return input == nullptr ? nullptr : graph.add(query->operation, {input}, query->at);
}

struct SingleRow {
    Node* node = nullptr;  // a unit or an aggregate without keys; null: there may be several rows
    Scalar value = {};     // of the subquery, for that row
};

Result<SingleRow> singleRowOf(const Subquery& subquery, const Graph& graph)
{
    constexpr std::size_t kInlinedTermsMax = 100;
    SingleRow row{subquery.rows.node, graph.column(subquery.rows.columns[0].id)};
    for (; termCount(row.value) < kInlinedTermsMax; row.node = row.node->inputs[0]) {
        const auto* const filter = std::get_if<FilterNode>(&row.node->operation);
        if (const ProjectNode* const project = appendedValuesOf(row.node)) {
            row.value = substituted(std::move(row.value), project->values);
        } else if (filter != nullptr && !filter->conjuncts.empty()) {
            FS_TRY(row.value,
                   callAt(subquery.at, "case", {*conjunctionOf(filter->conjuncts), row.value}));
        } else {
            break;
        }
    }
    const auto* const group = std::get_if<GroupNode>(&row.node->operation);
    const bool isUnit = std::holds_alternative<UnitNode>(row.node->operation);
    return isUnit || (group != nullptr && group->keepsEmpty) ? row : SingleRow{};
}

// `x op ALL` is computed as NOT (some row fails the comparison).
class SubqueryJoiner {
public:
    SubqueryJoiner(Node* rows, const Subquery& subquery, Catalog& catalog)
        : rows_(rows), subquery_(subquery), catalog_(catalog), graph_(catalog.graph)
    {
        for (const ColumnId id : subquery.rows.ids())
            selected_.push_back(graph_.column(id));
    }

    Result<Node*> withResult()
    {
        FS_TRY(Scalar value, subquery_.kind == Kind::kValue    ? scalarValue()
                             : subquery_.kind == Kind::kExists ? exists(subquery_.rows.node)
                                                               : anyValue());
        if (subquery_.kind == Kind::kAll) {
            FS_TRY(value, call("not", {value}));
        }
        return graph_.extend(rows_, {{subquery_.result, std::move(value)}});
    }

    Result<Node*> filtered(bool negated)
    {
        const bool isExists = subquery_.kind == Kind::kExists;
        const bool isAnti = negated != (subquery_.kind == Kind::kAll);
        Node* const query = isExists ? withoutSelectList(subquery_.rows.node) : subquery_.rows.node;
        FS_TRY(JoinInput input, joinInputOf(rows_, query, catalog_, subquery_.at));
        JoinNode join{{.kind = isAnti ? JoinKind::kAnti : JoinKind::kSemi}};
        if (isExists) return addJoin(rows_, input, std::move(join), catalog_, subquery_.at);
        FS_TRY(const Scalar test, comparison());
        addConjuncts(test, join.conjuncts);
        rows_ = addJoin(rows_, input, std::move(join), catalog_, subquery_.at);
        if (!isAnti) return rows_;
        // A comparison whose result is unknown also rejects the row.
        JoinNode unknown{{.kind = JoinKind::kAnti}};
        unknown.nullTested = {subquery_.operands, selected_};
        FS_TRY(unknown.conjuncts.emplace_back(),
               selected_.size() > 1 ? call("is_null", {test}) : eitherIsNull(input.node));
        return addJoin(rows_, input, std::move(unknown), catalog_, subquery_.at);
    }

private:
    using Kind = Subquery::Kind;

    Result<Scalar> call(const std::string& name, Scalars arguments) const
    {
        return callAt(subquery_.at, name, std::move(arguments));
    }

    bool searchesEqualRow() const
    {
        return subquery_.symbol == (subquery_.kind == Kind::kAll ? "<>" : "=");
    }

    // What a row of the subquery must meet to decide the test.
    Result<Scalar> comparison() const
    {
        const bool equates = subquery_.symbol == "=" || subquery_.symbol == "<>";
        if (!equates && selected_.size() > 1)
            return refusedAt(subquery_.at, subquery_.symbol + " between rows",
                             "compare the columns one by one with EXISTS");
        Scalars tests;
        for (const Scalar& operand : subquery_.operands) {
            FS_TRY(Scalar test,
                   call(equates ? "=" : subquery_.symbol, {operand, selected_[tests.size()]}));
            tests.push_back(std::move(test));
        }
        const Scalar test = *conjunctionOf(tests);
        if (test.type.kind != TypeKind::kBoolean)
            return invalidAt(subquery_.at,
                             subquery_.symbol + " is not a comparison: use one such as = or <");
        const bool negates = equates ? !searchesEqualRow() : subquery_.kind == Kind::kAll;
        return negates ? call("not", {test}) : test;
    }

    // The join then stores at most two distinct rows of the subquery for each of its keys.
    Result<Scalar> eitherIsNull(Node*& query)
    {
        FS_TRY(const Scalar selected, call("is_null", selected_));
        FS_TRY(const Scalar operand, call("is_null", subquery_.operands));
        Definitions flag;
        const ColumnId id = graph_.columnFor(selected, "is_null", flag);
        query = graph_.extend(query, std::move(flag));
        return call("or", {operand, graph_.column(id)});
    }

    // The aggregates are NULL for an outer row whose subquery has no rows.
    Status joinAggregates(Node* group)
    {
        FS_TRY(rows_,
               joinCorrelated(rows_, group, {{.kind = JoinKind::kLeft}}, catalog_, subquery_.at));
        return {};
    }

    Scalar addCall(GroupNode& group, const std::string& function, const Scalar& argument)
    {
        const ColumnId result = graph_.addColumn({function, argument.type});
        group.calls.push_back({function, {argument}, {}, false, result, subquery_.at});
        return graph_.column(result);
    }

    Result<Scalars> anyRowMeets(Node* query, const Scalars& tests)
    {
        GroupNode group;
        Scalars results;
        for (const Scalar& test : tests)
            results.push_back(addCall(group, "bool_or", test));
        FS_TRY_STATUS(joinAggregates(graph_.add(std::move(group), {query}, subquery_.at)));
        return results;
    }

    Result<Scalar> exists(Node* query)
    {
        FS_TRY(Scalars found,
               anyRowMeets(withoutSelectList(query), {literalOf(TypeKind::kBoolean, 1)}));
        return call("is_true", std::move(found));
    }

    Result<Scalar> anyValue()
    {
        FS_TRY(Scalar test, comparison());
        const Scalar yes = literalOf(TypeKind::kBoolean, 1);
        const Scalar no = literalOf(TypeKind::kBoolean, 0);
        const Scalar unknown = literalOf(TypeKind::kBoolean, kNullCell);
        if (!isCall(test, "=") || !searchesEqualRow()) {
            FS_TRY(const Scalar isUnknown, call("is_null", {test}));
            FS_TRY(const Scalars met, anyRowMeets(subquery_.rows.node, {test, isUnknown}));
            return call("case", {met[0], yes, met[1], unknown, no});
        }
        // An equality with a column of the outer rows becomes the join's key.
        Definitions operand;
        test.arguments[0] = graph_.column(graph_.columnFor(test.arguments[0], "operand", operand));
        rows_ = graph_.extend(rows_, std::move(operand));
        FS_TRY(const Scalar found, exists(graph_.filter(subquery_.rows.node, {test})));
        FS_TRY(const Scalar selectsNull, call("is_null", {test.arguments[1]}));
        FS_TRY(const Scalars hasNull, anyRowMeets(subquery_.rows.node, {selectsNull}));
        FS_TRY(const Scalar isEmpty, call("is_null", hasNull));
        FS_TRY(const Scalar isNull, call("is_null", {test.arguments[0]}));
        return call("case", {found, yes, isEmpty, no, hasNull[0], unknown, isNull, unknown, no});
    }

    // The select list and HAVING of an aggregate are computed after the join, so that they also
    // apply to an empty group.
    Result<Scalar> scalarValue()
    {
        if (subquery_.rowCount) return countedValue();
        FS_TRY(const SingleRow row, singleRowOf(subquery_, graph_));
        auto* const group = std::get_if<GroupNode>(&row.node->operation);
        if (group == nullptr) return row.value;
        group->keepsEmpty = false;
        Definitions counts;
        for (const BoundCall& one : group->calls) {
            if (one.function != "count") continue;
            FS_TRY(counts[one.result],
                   call("coalesce", {graph_.column(one.result), literalOf(TypeKind::kBigint, 0)}));
        }
        FS_TRY_STATUS(joinAggregates(row.node));
        return substituted(row.value, counts);
    }

    Result<Scalar> countedValue()
    {
        FS_TRY(const Scalar ordered, makeCast(selected_[0], graph_.field(subquery_.result).type));
        GroupNode group{{}, {{.function = "count", .result = *subquery_.rowCount}}};
        const Scalar least = addCall(group, "min", ordered);
        FS_TRY_STATUS(
            joinAggregates(graph_.add(std::move(group), {subquery_.rows.node}, subquery_.at)));
        return least;
    }

    Node* rows_;
    const Subquery& subquery_;
    Catalog& catalog_;
    Graph& graph_;
    Scalars selected_;
};

}  // namespace

Result<Scalar> addSubquery(Subquery subquery, Subqueries& subqueries, Graph& graph)
{
    DataType type{TypeKind::kBoolean};
    if (subquery.kind == Subquery::Kind::kValue) {
        type = graph.field(subquery.rows.columns[0].id).type;
        FS_TRY(const SingleRow row, singleRowOf(subquery, graph));
        if (row.node == nullptr) subquery.rowCount = graph.addColumn({"rows", {TypeKind::kBigint}});
    }
    // One of several rows is chosen by min(), which must not need the order of JSON or an enum.
    const bool asText = subquery.rowCount
                        && (type.form == TypeForm::kForeign
                            || (type.kind == TypeKind::kJson && !type.isTypedArray()));
    subquery.result = graph.addColumn({"subquery", asText ? DataType{TypeKind::kText} : type});
    subquery.value = graph.column(subquery.result);
    // The outer expression has the check, so that a CASE can guard it.
    if (subquery.rowCount) {
        FS_TRY(const Scalar checked,
               callAt(subquery.at, "$single", {subquery.value, graph.column(*subquery.rowCount)}));
        FS_TRY(subquery.value, makeCast(checked, type));
    }
    return subqueries.emplace_back(std::move(subquery)).value;
}

Scalars takeConjunctsOn(const Subqueries& subqueries, Scalars& conjuncts)
{
    ColumnSet results;
    for (const Subquery& subquery : subqueries)
        results.insert(subquery.result);
    Scalars taken;
    for (Scalar& conjunct : std::exchange(conjuncts, {}))
        (usesAny(conjunct, results) ? taken : conjuncts).push_back(std::move(conjunct));
    return taken;
}

Result<Node*> joinSubqueries(Node* rows, const Subqueries& subqueries, Catalog& catalog)
{
    for (const Subquery& subquery : subqueries) {
        FS_TRY_STATUS(catalog.graph.checkSize(subquery.at));
        FS_TRY(rows, SubqueryJoiner(rows, subquery, catalog).withResult());
    }
    return rows;
}

Result<Node*> filterBySubquery(Node* rows, const Subquery& test, bool negated, Catalog& catalog)
{
    FS_CHECK(test.kind != Subquery::Kind::kValue);
    return SubqueryJoiner(rows, test, catalog).filtered(negated);
}

Result<Node*> joinCorrelated(Node* rows, Node* query, JoinNode join, Catalog& catalog,
                             TextPosition at)
{
    const JoinKind kind = join.join.kind;
    const bool isCorrelated = !outerColumnsOf(query, rows->columns).empty();
    if (isCorrelated && (kind == JoinKind::kRight || kind == JoinKind::kFull))
        return invalidAt(at,
                         "the right side of a RIGHT or FULL join uses columns of the left "
                         "side: use JOIN or LEFT JOIN");
    if (isCorrelated && kind == JoinKind::kInner) {
        if (Node* const applied = appliedTo(rows, query, catalog.graph))
            return catalog.graph.filter(applied, std::move(join.conjuncts));
    }
    FS_TRY(const JoinInput input, joinInputOf(rows, query, catalog, at));
    return addJoin(rows, input, std::move(join), catalog, at);
}

}  // namespace foreshard::sql::planner
