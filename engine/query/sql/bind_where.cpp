// WHERE: a filter, followed by a semi or anti join for each IN and EXISTS.
#include "engine/query/sql/bind_expression.h"
#include "engine/query/sql/bind_query.h"

namespace foreshard::sql::planner {
namespace {

struct WhereParts {
    std::vector<const Syntax*> plain;
    std::vector<std::pair<const Syntax*, JoinKind>> subqueries;

    void add(const Syntax& condition)
    {
        if (condition["boolop"].text == "AND_EXPR") {
            for (const Syntax& part : condition["args"].items)
                add(part);
            return;
        }
        const Syntax* test = &condition;
        bool negated = false;
        for (; (*test)["boolop"].text == "NOT_EXPR"; test = (*test)["args"].items.data())
            negated = !negated;
        if (test->type == "SubLink")
            subqueries.emplace_back(test, negated ? JoinKind::kAnti : JoinKind::kSemi);
        else
            plain.push_back(&condition);
    }
};

Status joinSubquery(const Syntax& test, JoinKind kind, Relation& rows, Catalog& catalog)
{
    const bool exists = test["subLinkType"].text == "EXISTS_SUBLINK";
    if (!exists && test["subLinkType"].text != "ANY_SUBLINK")
        return refusedAt(test.at, "ALL or a subquery as a value", "use [NOT] EXISTS");
    FS_TRY(const Scalars operands,
           exists ? Scalars{} : ExpressionBinder(catalog, rows).bindRow(test["testexpr"]));
    Correlation correlation{rows};
    FS_TRY(const Relation inner, bindQuery(test["subselect"], catalog, &correlation));
    if (!exists && inner.columns.size() != operands.size())
        return invalidAt(test.at, "the subquery has " + std::to_string(inner.columns.size())
                                      + " columns: select " + std::to_string(operands.size()));
    const std::string symbol = test.has("operName") ? test["operName"].items.back().text : "=";
    if (symbol != "=") return refusedAt(test.at, symbol + " ANY with a subquery", "use EXISTS");
    JoinNode join{{.kind = kind, .ttlMs = catalog.joinTtlMs}, std::move(correlation.conjuncts)};
    Scalars selected;
    for (const Scalar& operand : operands) {
        selected.push_back(catalog.graph.column(inner.columns[selected.size()].id));
        FS_TRY(const Scalar equality, callAt(test.at, "=", {operand, selected.back()}));
        addConjuncts(equality, join.conjuncts);
    }
    if (kind == JoinKind::kAnti) join.notIn = {operands, selected};
    rows.node = catalog.graph.add(std::move(join), {rows.node, inner.node}, test.at);
    return {};
}

}  // namespace

Status bindWhere(const Syntax& condition, Relation& rows, Catalog& catalog,
                 Correlation* correlation)
{
    WhereParts parts;
    parts.add(condition);
    ExpressionBinder binder(catalog, rows, correlation == nullptr ? nullptr : &correlation->outer);
    Scalars own;
    for (const Syntax* const part : parts.plain) {
        FS_TRY(const Scalar test, binder.bindCondition(*part));
        addConjuncts(test, correlation == nullptr || usesOnly(test, rows.node->columns)
                               ? own
                               : correlation->conjuncts);
    }
    rows.node = catalog.graph.filter(rows.node, std::move(own));
    for (const auto& [test, kind] : parts.subqueries)
        FS_TRY_STATUS(joinSubquery(*test, kind, rows, catalog));
    return {};
}

}  // namespace foreshard::sql::planner
