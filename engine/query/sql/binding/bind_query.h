#pragma once
// Adds the operations of a query to the catalog's graph.
#include "engine/query/sql/binding/subquery.h"

namespace foreshard::sql::planner {

// `isTest`: of EXISTS, IN, ANY or ALL, to which duplicates make no difference.
Result<Relation> bindQuery(const Syntax& select, Catalog& catalog, bool isTest = false);
// What `bind` binds can use the columns of `outer`.
Result<Relation> bindCorrelated(const Relation& outer, Catalog& catalog,
                                const std::function<Result<Relation>()>& bind);
// Appends the queries of a WITH clause to the catalog's entries. The caller removes them.
Status bindWith(const Syntax& with, Catalog& catalog);
Result<Relation> bindFrom(const Syntax& items, Catalog& catalog);
// Leaves the duplicates of a UNION in place.
Result<Relation> bindSetOperation(const Syntax& select, Catalog& catalog);
Result<Relation> bindValues(const Syntax& lists, Catalog& catalog);
Status bindWhere(const Syntax& condition, Relation& rows, Catalog& catalog);

// tumble(), hop(), cumulate() or session().
bool isWindowCall(const std::string& name);
// tumble_start() and the like.
bool isWindowBoundCall(const std::string& name);
// In FROM.
Result<Relation> bindWindows(const Syntax& call, Catalog& catalog);

// A window in GROUP BY, which is Flink's older syntax.
struct GroupWindow {
    std::string function;
    Scalars arguments;
    ColumnList bounds;  // as in WindowNode

    static Result<GroupWindow> bind(const Syntax& call, Relation& rows, Catalog& catalog);
    // Of a window or of one of its bounds, for comparison.
    static Result<Scalars> argumentsOf(const Syntax& call, Relation& rows, Catalog& catalog);
    // The column for a call such as tumble_start(), if it repeats this window's arguments.
    std::optional<ColumnId> boundOf(const std::string& name, const Scalars& given) const;
};

}  // namespace foreshard::sql::planner
