#pragma once
// Plans one SELECT over tables whose rows are all known, as opposed to a job over streams.
#include "engine/query/sql/syntax.h"

namespace foreshard::sql {

struct QueryScope {
    std::vector<Output> tables = {};
    std::vector<planner::Syntax> declarations = {};  // CREATE VIEW and CREATE FUNCTION
    std::string timeZone = {};
    SqlDialect dialect = SqlDialect::kFlink;
};

// A query of WITH RECURSIVE. Its plans, and later ones, read its tables as sources.
struct RecursivePlan {
    Output result;
    Output previous;  // the rows that the last round has added
    Plan first;
    Plan next;
    bool isDistinct = false;
};

struct QueryPlan {
    // The first output is the result. A source that is not in the scope has no rows.
    Plan plan = {};
    std::size_t shownColumns = 0;  // the result's further columns are sort keys
    // To be applied after sorting.
    std::int64_t offset = 0;
    std::int64_t limit = INT64_MAX / 2;
    std::vector<DataType> orderedEnums = {};     // the plan depends on the order of their labels
    std::vector<RecursivePlan> recursions = {};  // each after those that it reads
};

// kInvalid or kUnsupported, with a position.
Result<QueryPlan> compileQuery(planner::Syntax select, const QueryScope& scope);
// The types of $1, $2 ... Those of the kind kNull are inferred, unless no use suggests a type.
Result<std::vector<DataType>> inferParameterTypes(const planner::Syntax& select,
                                                  const QueryScope& scope,
                                                  std::vector<DataType> declared);

}  // namespace foreshard::sql
