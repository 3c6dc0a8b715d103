#pragma once
// Selection runs a filter, a projection, or a filter and then a projection. Repeated expressions
// are computed once, and columns are moved instead of copied. Threads may share it.
#include "engine/query/pipeline/scalar/evaluator.h"

namespace foreshard::sql {

class Selection {
public:
    // Either step may be null.
    static Result<Selection> compile(const FilterStep* filter, const ProjectStep* project);

    void run(RowBatch& batch, ValueContext& context) const;

private:
    struct Projected {
        Evaluator value;
        std::optional<std::size_t> movedFrom;  // set for the last use of a plain column
    };

    Status compileProjection(std::vector<Scalar> columns);
    void filterRows(RowBatch& batch, ValueContext& context) const;
    // Leaves out those that are moved.
    std::vector<Column> computeColumns(const RowBatch& batch, ValueContext& context) const;
    void projectRows(RowBatch& batch, ValueContext& context) const;

    // Each shared expression becomes the batch's first column in turn.
    std::vector<Evaluator> sharedByFilter_;
    std::vector<Evaluator> sharedByProjection_;
    std::optional<Evaluator> condition_;
    ColumnList reads_;  // by the filter or the projection, if there is a filter
    bool projects_ = false;
    std::vector<bool> projectionReads_;  // by column
    std::vector<Projected> projected_;
};

// The only columns that the steps need, if they begin with a Selection that projects.
std::optional<ColumnList> columnsReadBy(const std::vector<Step>& steps);
// The other columns have no cells.
RowBatch copyColumns(const RowBatch& rows, const ColumnList& columns);

}  // namespace foreshard::sql
