#pragma once
// The grouping, aggregates, window functions and subqueries of one SELECT.
#include "engine/query/sql/binding/bind_expression.h"
#include "engine/query/sql/binding/bind_query.h"
#include "engine/query/sql/binding/grouping_sets.h"
#include "engine/query/sql/functions/listed_row_calls.h"
#include "engine/query/sql/functions/window_calls.h"

namespace foreshard::sql::planner {

class QueryCalls {
public:
    // `windows` is the WINDOW clause.
    QueryCalls(Catalog& catalog, Relation& rows, const Syntax& windows)
        : catalog_(catalog), rows_(rows), windows_(windows)
    {
    }

    // For a call in GROUP BY. Comes before all other expressions, and returns the window's keys.
    Result<ColumnSet> addWindow(const Syntax& call);
    // Binds an expression that may have aggregates.
    ExpressionBinder binder(bool allowsOver);
    Result<ColumnId> addKey(const Scalar& value, const std::string& name, TextPosition at);
    void groupBy(KeySets sets) { sets_ = std::move(sets); }

    // These come after all expressions are bound. Makes `value` refer to the groups, if any.
    Status regroup(Scalar& value, TextPosition at) const;
    // Puts the grouping, the subqueries, HAVING and the window functions on top of the rows.
    Result<Node*> build(Scalars having, TextPosition at);

private:
    bool isGrouped() const { return sets_ || !group_.calls.empty() || !groupings_.empty(); }
    Result<Scalar> addCall(const Syntax& node, bool allowsOver);
    Result<Scalar> addShift(const Syntax& node, BoundCall call, Frame frame);
    // `frame`: of a window function.
    Result<Scalar> record(BoundCall call, std::optional<Frame> frame);
    Result<Scalar> recordInDialect(BoundCall call, bool isWithinGroup,
                                   const std::optional<BoundWindow>& window);
    Result<Scalar> addGrouping(const Syntax& node);
    Result<Scalar> windowBoundOf(const Syntax& node);
    Status bindArguments(const Syntax& node, BoundCall& call);

    std::vector<BoundCall>& callsOver(Frame frame, const std::string& function);
    Status regroupOver(OverNode& over) const;
    Subqueries takeSubqueriesOnWindows();
    Result<Node*> buildGroups(TextPosition at);

    Catalog& catalog_;
    Relation& rows_;
    const Syntax& windows_;
    GroupNode group_;
    std::optional<KeySets> sets_;
    std::optional<GroupWindow> window_;
    std::map<ColumnId, std::pair<Scalars, TextPosition>> groupings_;  // the calls of GROUPING()
    std::vector<OverNode> overs_;
    FrameJoins frameJoins_;
    ListedRowCalls rowCalls_;
    Subqueries subqueries_;  // outside of aggregates and keys
    ColumnSet results_;      // of all calls
};

}  // namespace foreshard::sql::planner
