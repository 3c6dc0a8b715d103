#pragma once
// BatchQuery runs a SELECT with the operators of jobs, one stage after the other, so that a stage
// gets only the final rows of its inputs. Unlike LocalRun, it works in bounded portions and can be
// interrupted. Pure; threads may share it.
#include "engine/query/adhoc/row_pages.h"
#include "engine/query/adhoc/wanted_keys.h"
#include "engine/query/sql/compile_query.h"

namespace foreshard::sql {

class BatchQuery {
public:
    struct Source {
        Output table = {};
        WantedKeys keys = {};
        ColumnList used = {};  // by the plan
    };
    struct Part;
    struct Loop;
    // Gets the bytes in use after each portion of work. An error ends the query.
    using Watch = std::function<Status(std::size_t bytes)>;

    static Result<BatchQuery> compile(planner::Tokens query, const QueryScope& scope);
    static Result<BatchQuery> compile(planner::Syntax query, const QueryScope& scope);

    const std::vector<DataType>& orderedEnums() const { return query_.orderedEnums; }
    const Plan& plan() const { return query_.plan; }
    const Fields& columns() const { return columns_; }
    // Those of plan() come first. One without a name needs no rows.
    const std::vector<Source>& sources() const { return sources_; }
    // Takes the rows of each source. A result row may have further cells after columns().
    // kInvalid: a value cannot be computed.
    Result<RowPages> run(std::vector<RowPages> tables, const Watch& watch) const;

private:
    using ComputedTables = std::map<std::string, RowPages>;

    static Result<BatchQuery> ofPlan(QueryPlan query, const QueryScope& scope,
                                     const std::vector<RecursivePlan>& recursions);
    Result<RowPages> runPlan(std::vector<RowPages> tables, const ComputedTables& computed,
                             const Watch& watch) const;

    QueryPlan query_;
    Fields columns_;
    std::vector<Source> sources_;
    std::vector<std::shared_ptr<const Part>> parts_;
    std::vector<std::shared_ptr<const Loop>> loops_;
};

}  // namespace foreshard::sql
