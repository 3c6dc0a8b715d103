#pragma once
// The parse tree of a statement, with the node and field names of PostgreSQL 15 (parsenodes.h).
#include "engine/query/sql/tokens.h"

namespace foreshard::sql::planner {

// A node, a list or a value. Fields that are false, zero or empty are absent.
struct Syntax {
    std::string type = {};   // of a node
    std::string field = {};  // in its parent; empty in a list
    std::string text = {};   // of a value. By default, names keep their spelling.
    TextPosition at = {};
    std::vector<Syntax> items = {};
    SqlDialect dialect = SqlDialect::kFlink;  // decides what a type name or a number means

    // An empty value if the field is absent.
    const Syntax& operator[](std::string_view name) const;
    bool has(std::string_view name) const { return !(*this)[name].field.empty(); }
    // Of a list of names.
    std::vector<std::string> texts() const;
};

// The tree has only what supported_syntax.h allows.
Result<Syntax> parseStatement(Tokens tokens, SqlDialect dialect = SqlDialect::kFlink);
// In lower case; empty unless `node` is a call.
std::string calledName(const Syntax& node);
std::vector<std::string> sqlKeywords();

}  // namespace foreshard::sql::planner
