#pragma once
// Guesses how many rows a node has, from the sizes of tables, their keys and the filters.
#include "engine/query/sql/graph.h"

namespace foreshard::sql::planner {

struct RowEstimate {
    double rows = 0;
    double unfiltered = 0;             // no column has more distinct values
    bool isMeasured = false;           // otherwise a table's size is assumed
    std::vector<ColumnSet> keys = {};  // that are known to be unique
};

// The share of the rows that meet the condition.
double selectivityOf(const Scalar& condition);

class RowEstimates {
public:
    const RowEstimate& of(const Node& node);

private:
    RowEstimate derive(const Node& node);

    std::map<const Node*, RowEstimate> known_;
};

}  // namespace foreshard::sql::planner
