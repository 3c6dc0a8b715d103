#pragma once
// Finds the relations that names stand for. Pure.
#include "engine/server/pgwire/relations.h"
#include "engine/server/pgwire/words.h"

#include <span>

namespace foreshard::pg {

// The server's own schemas: pg_catalog, foreshard and information_schema.
inline constexpr Oid kCatalogSchema = 11;
inline constexpr Oid kStatusSchema = 2201;
inline constexpr Oid kInformationSchema = 13'000;

// Borrows the catalogs, into which all results point.
struct NameScope {
    const Catalog& catalog;
    std::vector<std::string> searchPath = {"public"};  // pg_catalog is searched after these
    std::string database = {};                         // empty: any name stands for it
    const Catalog* system = nullptr;                   // the server's own relations

    // Null if there is none. As in jobs, a name in another case matches if no exact one does.
    const Schema* schemaNamed(const std::string& name) const;
    // `parts` is [[database.]schema.]name.
    const Relation* relationNamed(std::span<const std::string> parts) const;
    // REQUIRES: the relation is of this scope.
    const Schema& schemaOf(const Relation& relation) const;
};

// A name with dots between its parts.
struct DottedName {
    std::vector<std::string> parts = {};  // in lower case unless quoted; empty: there is no name
    std::size_t end = 0;                  // the token after it
};
DottedName dottedNameAt(const Tokens& tokens, std::size_t first);
// The same as NameScope::relationNamed(), with an error that lists similar names.
Result<const Relation*> relationAt(const Tokens& tokens, std::size_t first, const NameScope& scope);

// The schemas in a value of the setting search_path.
std::vector<std::string> searchPathOf(std::string_view setting, const std::string& user);
// With quotes where SQL needs them.
std::string quotedName(const std::string& name);
// Unique in a scope, and unchanged when a user's relation is renamed.
std::string flatName(const Relation& relation);

}  // namespace foreshard::pg
