#pragma once
// A stage input under construction. Projections wait until a step needs their values, so that they
// merge with each other and run after the filters.
#include "engine/query/sql/graph.h"

namespace foreshard::sql::planner {

class Branch {
public:
    // The rows of a source or stage. `values` refers to their columns by position.
    Branch(bool fromSource, std::size_t from, std::size_t width, Definitions values);

    // Forgets all other columns.
    void keep(const ColumnSet& columns);
    void define(const Definitions& values);
    void filter(const Scalar& condition);
    // Makes the row hold exactly the known columns. Comes before a step that repeats rows.
    void materialize();
    // The next step appends these columns.
    void append(const ColumnList& columns, const Graph& graph);
    void addStep(auto step) { input_.steps.emplace_back(std::move(step)); }
    // An expression on the current row.
    Scalar positioned(const Scalar& value) const { return substituted(value, values_); }
    StageInput finish(const Scalars& row);

private:
    // Computes the waiting values that these expressions would otherwise repeat.
    void prepareFor(const Scalars& values);
    void project(Scalars row);

    StageInput input_;
    std::size_t width_;
    Definitions values_;
};

// The columns after a step.
Fields fieldsAfter(const Step& step, Fields fields);

}  // namespace foreshard::sql::planner
