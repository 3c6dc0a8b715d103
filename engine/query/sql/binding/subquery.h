#pragma once
// Joins the subqueries of expressions and of LATERAL to the outer query's rows.
#include "engine/query/sql/catalog.h"

namespace foreshard::sql::planner {

struct Subquery {
    enum class Kind : std::uint8_t {
        kValue,
        kExists,
        kAny,  // also IN
        kAll
    };
    Kind kind = Kind::kValue;
    Relation rows = {};
    Scalars operands = {};    // of ANY and ALL, one for each column
    std::string symbol = {};  // their comparison
    TextPosition at = {};
    const Syntax* syntax = nullptr;
    // Set by addSubquery(). joinSubqueries() defines the columns.
    ColumnId result = 0;
    std::optional<ColumnId> rowCount = {};  // of a value that may have several rows
    Scalar value = {};
};
using Subqueries = std::vector<Subquery>;

// Returns the expression that stands for the subquery.
Result<Scalar> addSubquery(Subquery subquery, Subqueries& subqueries, Graph& graph);
// Removes and returns those that use a result of the subqueries.
Scalars takeConjunctsOn(const Subqueries& subqueries, Scalars& conjuncts);

// Each row gets the results as further columns.
Result<Node*> joinSubqueries(Node* rows, const Subqueries& subqueries, Catalog& catalog);
// The rows for which a test is true or, if `negated`, false. REQUIRES: its kind is not kValue.
Result<Node*> filterBySubquery(Node* rows, const Subquery& test, bool negated, Catalog& catalog);
// `query` may use the columns of `rows`.
Result<Node*> joinCorrelated(Node* rows, Node* query, JoinNode join, Catalog& catalog,
                             TextPosition at);

}  // namespace foreshard::sql::planner
