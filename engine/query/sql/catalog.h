#pragma once
// What the statements so far have declared, and the graph that their queries share.
#include "engine/query/sql/binding/table_definition.h"
#include "engine/query/sql/functions/sql_function.h"

#include <memory>

namespace foreshard::sql::planner {

class ParameterTypes;
struct Recursion;

// A table, a view or a query of WITH.
struct CatalogEntry {
    std::string name;
    Relation rows = {};  // of a table: made when it is first read
    std::optional<TableDefinition> table = {};
};

struct Catalog {
    const CompileOptions& options;
    Graph graph = {};
    std::deque<CatalogEntry> entries = {};  // a later one hides an earlier one
    std::int64_t joinTtlMs = 0;
    bool isConsistent = true;                     // of SET consistency
    bool isOptimized = true;                      // of SET plan
    std::string timeZone = {};                    // of SET time_zone; empty: it is not set
    ColumnSet arrivals = {};                      // the columns that hold proctime()
    std::vector<const Relation*> outerRows = {};  // of the enclosing queries; the nearest is last
    std::map<std::string, std::shared_ptr<const SqlFunction>> functions = {};
    SqlDialect dialect = SqlDialect::kFlink;
    ParameterTypes* parameters = nullptr;          // only while their types are inferred
    std::vector<Recursion>* recursions = nullptr;  // null in a job, which has none
    OnError onError = OnError::kFail;

    bool isPostgres() const { return dialect == SqlDialect::kPostgres; }
    // A client's query runs once, and fails if a value cannot be computed.
    bool isOfClient() const { return recursions != nullptr; }
    Result<CatalogEntry*> find(const std::string& name, TextPosition at);
    // The zone that all declared tables with the option time_zone have; otherwise empty.
    std::string zoneOfTables() const;
    // The entry's rows as new columns, so that two uses of it can be joined.
    Result<Relation> read(CatalogEntry& entry, TextPosition at);
    // A node with only the columns `ids`: those of `rows`, cast to their types.
    Result<Node*> convert(const Relation& rows, const ColumnList& ids, TextPosition at);
};

}  // namespace foreshard::sql::planner
