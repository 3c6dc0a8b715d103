#pragma once
// A node of the graph with the names by which a query sees its columns.
#include "engine/query/sql/graph.h"
#include "engine/query/sql/syntax.h"

namespace foreshard::sql::planner {

struct NamedColumn {
    std::string name;
    ColumnId id = 0;
    std::string table = {};
    bool hidden = false;      // * does not list it
    bool merged = false;      // by USING: only found with its table's name
    bool isOptional = false;  // an outer join may lack its table's row
    bool isWholeRow = false;  // the only column of a function: the table's name stands for it
};

// The ORDER BY of a query, as far as its keys are selected.
struct ResultOrder {
    std::vector<SortKey> keys = {};
    bool isComplete = true;
    std::optional<TextPosition> withoutLimit = {};  // of a clause that does nothing but sort
};

struct Relation {
    Node* node = nullptr;
    std::vector<NamedColumn> columns = {};
    std::optional<ColumnId> arrival = {};  // of proctime(), once it was called
    ResultOrder order = {};
    std::map<ColumnId, ColumnId> watermarks = {};  // of current_watermark(), by its argument

    // `table` may be empty. Nothing: there is no such column. Fails if there are several.
    Result<std::optional<ColumnId>> find(const std::string& table, const std::string& name,
                                         TextPosition at) const;
    // The position of a column that must exist. `owner` is for the message.
    Result<std::size_t> placeOf(const Syntax& name, const std::string& owner) const;
    bool hasTable(const std::string& table) const;
    // The error for a name that find() does not know.
    Error missing(const std::string& table, const std::string& name, TextPosition at) const;
    // Gives the names of a list to the first columns.
    Status rename(const Syntax& names);
    // Names that differ in case are distinct, unless `ignoresCase`.
    Status checkUniqueNames(TextPosition at, bool ignoresCase = false) const;
    std::vector<std::string> names() const;
    ColumnList ids() const;
};

}  // namespace foreshard::sql::planner
