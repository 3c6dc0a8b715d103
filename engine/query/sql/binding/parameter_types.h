#pragma once
// ParameterTypes infers the types of $1, $2 ... while a query is bound. As in PostgreSQL, the first
// use that suggests a type decides. The bound query is only good for its types.
#include "engine/query/sql/binding/bind_expression.h"

namespace foreshard::sql::planner {

class ParameterTypes {
public:
    // The kind kNull stands for a type that is still unknown.
    explicit ParameterTypes(std::vector<DataType> declared) : types_(std::move(declared)) {}

    // Infers the parameters that are direct operands of an expression.
    void inferOperands(const Syntax& node, ExpressionBinder& binder);
    // Has no effect unless `node` is a parameter of an unknown type.
    void suggest(const Syntax& node, DataType type);
    // A constant that stands in for a ParamRef.
    Scalar sampleOf(const Syntax& parameter);
    const std::vector<DataType>& types() const { return types_; }

private:
    using Operands = std::vector<const Syntax*>;

    DataType* typeOf(const Syntax& node);
    bool isUnknown(const Syntax& node);
    void unify(const Operands& operands, ExpressionBinder& binder);
    void inferCase(const Syntax& node, ExpressionBinder& binder);
    void inferCast(const Syntax& node);
    void inferCall(const Syntax& node, ExpressionBinder& binder);

    std::vector<DataType> types_;
    std::set<const Syntax*> separators_;  // of string_agg(), which must not be NULL
    const Syntax* tried_ = nullptr;       // the call that is being bound on trial
    std::size_t stepsLeft_ = 1'000'000;   // bounds the repeated binding of nested expressions
};

}  // namespace foreshard::sql::planner
