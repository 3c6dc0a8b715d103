#pragma once
// Expresses the types that only pg_catalog has in those of the planner. A value of regclass or of a
// similar type is its oid, and becomes a name where it is shown or used as text. Pure.
#include "engine/query/sql/syntax.h"
#include "engine/server/pgwire/catalog/catalog_tables.h"

#include <map>
#include <optional>
#include <set>

namespace foreshard::pg {

// The names of the types of a function in catalog.sql. That of an array is empty.
struct Signature {
    std::vector<std::string> parameters = {};
    std::string result = {};
};
using Signatures = std::map<std::string, Signature>;

// A call of set_config() in the select list.
struct Assignment {
    std::optional<std::string> name = {};  // nothing: an argument is not a constant
    std::string value = {};
    bool isLocal = false;
};

class CatalogTypes {
public:
    // Borrows both.
    CatalogTypes(const CatalogSubject& subject, const Signatures& functions)
        : subject_(subject), functions_(functions)
    {
    }

    // Columns with the names of this table's have their types.
    void addColumnsOf(const CatalogTable& table);
    // A call may leave out the last arguments of a function, which are then NULL. kInvalid: a
    // constant names no object.
    Status translate(sql::planner::Syntax& statement);
    // Also prepares the result for a client.
    Status translateQuery(sql::planner::Syntax& select);

    // The columns of the result that have the type "char".
    const std::set<std::string>& charColumns() const { return charColumns_; }
    const std::vector<Assignment>& assignments() const { return assignments_; }

private:
    using Syntax = sql::planner::Syntax;

    // These return the type of the expression, if it is one of pg_catalog.
    Result<std::string> visit(Syntax& node);
    Result<std::string> visitCast(Syntax& node);
    Result<std::string> visitCall(Syntax& node);
    Status visitOperator(Syntax& node);
    Status visitSubscript(Syntax& node);
    Result<std::string> visitTarget(Syntax& target);
    Status visitParts(Syntax& node);

    Status convert(Syntax& value, const std::string& from, const std::string& to) const;
    std::string typeOfColumn(const Syntax& node) const;
    void takeAssignment(Syntax& target);

    const CatalogSubject& subject_;
    const Signatures& functions_;
    std::map<std::string, std::string> columns_;
    std::map<const Syntax*, std::string> targets_;
    std::set<std::string> charColumns_;
    std::vector<Assignment> assignments_;
};

}  // namespace foreshard::pg
