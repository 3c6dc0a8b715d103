// WHERE: a filter, a semi or anti join for each IN and EXISTS, and a filter on other subqueries.
#include "engine/query/sql/binding/bind_expression.h"
#include "engine/query/sql/binding/bind_query.h"

namespace foreshard::sql::planner {
namespace {

struct WhereParts {
    std::vector<const Syntax*> plain;
    std::vector<std::pair<const Syntax*, bool>> tests;  // of subqueries; true if negated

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
        if (test->type == "SubLink" && (*test)["subLinkType"].text != "EXPR_SUBLINK")
            tests.emplace_back(test, negated);
        else
            plain.push_back(&condition);
    }
};

Status applyTest(const Syntax& link, bool negated, Relation& rows, Catalog& catalog)
{
    Subqueries subqueries;
    FS_TRY_STATUS(ExpressionBinder(catalog, rows, &subqueries).bind(link));
    const Subquery test = std::move(subqueries.back());
    subqueries.pop_back();
    FS_TRY(rows.node, joinSubqueries(rows.node, subqueries, catalog));
    FS_TRY(rows.node, filterBySubquery(rows.node, test, negated, catalog));
    return {};
}

}  // namespace

Status bindWhere(const Syntax& condition, Relation& rows, Catalog& catalog)
{
    WhereParts parts;
    parts.add(condition);
    Subqueries subqueries;
    ExpressionBinder binder(catalog, rows, &subqueries);
    binder.useClock();
    Scalars conjuncts;
    for (const Syntax* const part : parts.plain) {
        FS_TRY(const Scalar test, binder.bindCondition(*part));
        addConjuncts(test, conjuncts);
    }
    addImpliedEqualities(conjuncts);
    Scalars last = takeConjunctsOn(subqueries, conjuncts);
    rows.node = catalog.graph.filter(rows.node, std::move(conjuncts));
    for (const auto& [test, negated] : parts.tests)
        FS_TRY_STATUS(applyTest(*test, negated, rows, catalog));
    FS_TRY(rows.node, joinSubqueries(rows.node, subqueries, catalog));
    rows.node = catalog.graph.filter(rows.node, std::move(last));
    return {};
}

}  // namespace foreshard::sql::planner
