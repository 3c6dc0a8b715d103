#pragma once
// Gives the planner, which knows no schemas, a query in which each relation has a name of one part.
// Pure.
#include "engine/server/pgwire/names.h"

#include <functional>

namespace foreshard::pg {

struct ResolvedQuery {
    Tokens tokens = {};
    std::vector<const Relation*> relations = {};  // each once
};

// The parts of the name that a relation gets.
using RelationNamer = std::function<std::vector<std::string>(const Relation&)>;

// Replaces each relation's name by flatName(), or by that of `namer`, and keeps the written name as
// its alias. Columns qualified by a schema follow. Queries of WITH are left alone, and views are
// not expanded. kInvalid, with a position: a relation is unknown, or a qualifier is ambiguous.
Result<ResolvedQuery> resolveNames(const Tokens& query, const NameScope& scope,
                                   const RelationNamer& namer = {});

}  // namespace foreshard::pg
