#pragma once
// Resolves the names of an expression and checks its types.
#include "engine/query/sql/binding/subquery.h"

namespace foreshard::sql::planner {

class ExpressionBinder {
public:
    // Gets the calls that refer to a group or a window, and returns a column for each.
    using CallHandler = std::function<Result<Scalar>(const Syntax&)>;

    // proctime() adds a node to `rows`. Subqueries are allowed if there is a list for them, which
    // the caller then joins.
    ExpressionBinder(Catalog& catalog, Relation& rows, Subqueries* subqueries = nullptr,
                     CallHandler onCall = {})
        : catalog_(catalog), rows_(rows), subqueries_(subqueries), onCall_(std::move(onCall))
    {
    }

    // From here on, now() follows the clock in Flink's dialect too.
    void useClock() { usesClock_ = true; }

    Result<Scalar> bind(const Syntax& node);
    Result<Scalars> bindAll(const Syntax& list);
    // The values of (a, b), or a single one.
    Result<Scalars> bindRow(const Syntax& node);
    Result<Scalar> bindCondition(const Syntax& node);
    // A constant integer that is not negative.
    Result<std::int64_t> bindCount(const Syntax& node);
    // A constant interval, in milliseconds.
    Result<std::int64_t> bindSpan(const Syntax& node);

private:
    Result<Scalar> bindNode(const Syntax& node);
    Result<Scalar> bindColumn(const Syntax& node);
    Result<Scalar> bindOperator(const Syntax& node);
    Result<Scalar> bindOperand(const Syntax& node, const std::string& symbol);
    Result<Scalar> bindTest(const Syntax& node);
    Result<Scalar> bindCase(const Syntax& node);
    Result<Scalar> bindFunction(const Syntax& node);
    Result<Scalar> bindSubquery(const Syntax& node);
    Result<Scalar> bindArrival(const Syntax& node);
    Result<Scalar> bindNow(const Syntax& node);
    Result<Scalar> bindWatermark(const Syntax& node);
    Result<Scalar> callOn(const std::string& name, const Syntax& list, TextPosition at);

    Catalog& catalog_;
    Relation& rows_;
    Subqueries* subqueries_;
    CallHandler onCall_;
    bool usesClock_ = false;
};

Result<Scalar> callAt(TextPosition at, const std::string& name, Scalars arguments);
// The value whose position, from 1, is `number`.
Result<Scalar> chooseByNumber(TextPosition at, const Scalar& number, const Scalars& values);
Error unknownFunction(TextPosition at, const std::string& name);
std::vector<std::string> allFunctionNames();

}  // namespace foreshard::sql::planner
