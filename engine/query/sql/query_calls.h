#pragma once
// The grouping, aggregates and window functions of one SELECT.
#include "engine/query/sql/bind_expression.h"

namespace foreshard::sql::planner {

class QueryCalls {
public:
    // `windows` is the WINDOW clause.
    QueryCalls(Catalog& catalog, Relation& rows, const Relation* outer, const Syntax& windows)
        : catalog_(catalog), rows_(rows), outer_(outer), windows_(windows)
    {
    }

    // Binds an expression that may have aggregates.
    ExpressionBinder binder(bool allowsOver);
    Status addKey(const Scalar& value, const std::string& name, TextPosition at);
    bool isGrouped() const { return !group_.keys.empty() || !group_.calls.empty(); }
    bool hasOver() const { return !overs_.empty(); }

    // These come after all expressions are bound. Makes `value` refer to the groups, if any.
    Status regroup(Scalar& value, TextPosition at) const;
    // Puts the grouping, HAVING and the window functions on top of the rows.
    Result<Node*> build(Scalars having, TextPosition at);

private:
    Result<Scalar> addCall(const Syntax& node, bool allowsOver);
    Result<Frame> bindFrame(const Syntax& over);
    std::vector<BoundCall>& callsOver(Frame frame, const std::string& function);
    Status regroupOver(OverNode& over) const;
    Status checkOwn(const Scalar& value, TextPosition at) const;

    Catalog& catalog_;
    Relation& rows_;
    const Relation* outer_;
    const Syntax& windows_;
    GroupNode group_;
    std::vector<OverNode> overs_;
    ColumnSet results_;  // of all calls
};

BoundOrder orderOf(Scalar value, const Syntax& sortBy);

}  // namespace foreshard::sql::planner
