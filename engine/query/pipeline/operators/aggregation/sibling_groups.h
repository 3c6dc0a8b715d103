#pragma once
// SiblingGroups prepares the inputs of aggregates that read the same rows with the same keys, and
// differ in their filters or calls. It projects and groups a block once for all of them. Threads
// may share it. See docs/internals/planning.md.
#include "engine/query/pipeline/operators/aggregation/row_groups.h"
#include "engine/query/pipeline/plan.h"
#include "engine/query/pipeline/steps/selection.h"

namespace foreshard::sql {

class SiblingGroups {
public:
    struct Input {
        std::size_t stage = 0;  // index into Plan::stages
        RowBatch rows = {};     // after the steps, or partial rows; valid only during the call
        std::size_t kept = 0;   // by the filter
    };
    using Take = std::function<void(Input)>;

    // Each has two or more stages. They borrow `plan`.
    static Result<std::vector<SiblingGroups>> find(const Plan& plan);

    const StageInput& input() const { return members_.front().stage->inputs.front(); }
    // Calls `take` for every stage or for none: small blocks and those with a value error need each
    // input's own steps.
    void prepare(const RowBatch& rows, const Take& take) const;

private:
    struct Member {
        std::size_t index = 0;
        const Stage* stage = nullptr;
        std::optional<Evaluator> filter = {};
    };

    std::vector<Member> members_;
    std::optional<Selection> projection_;
};

}  // namespace foreshard::sql
