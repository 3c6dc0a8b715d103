#pragma once
// Evaluator computes an expression a column at a time. Threads may share it.
#include "engine/common/base/result.h"
#include "engine/query/pipeline/plan.h"
#include "engine/query/pipeline/row_batch.h"
#include "engine/query/pipeline/value_context.h"

#include <memory>

namespace foreshard::sql {

// Whether a call computes its arguments after the first only for the rows that need them.
bool isConditional(const Scalar& call);

class Evaluator {
public:
    static Result<Evaluator> compile(const Scalar& scalar);

    Column evaluate(const RowBatch& batch, ValueContext& context) const;
    // The rows for which a boolean expression is true, in order.
    std::vector<std::uint32_t> matches(const RowBatch& batch, ValueContext& context) const;

    struct Node;

private:
    std::shared_ptr<const Node> root_;
};

}  // namespace foreshard::sql
