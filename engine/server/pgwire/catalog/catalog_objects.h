#pragma once
// The objects that pg_catalog derives from a Catalog, with their oids, names and definitions. Pure.
#include "engine/server/pgwire/catalog/catalog_tables.h"
#include "engine/server/pgwire/values.h"

#include <optional>

namespace foreshard::pg {

inline constexpr Oid kOwner = 10;  // of all objects

// Added to the oid of a relation, these give the oids of its parts.
inline constexpr Oid kIndexOffset = 1'000'000'000;
inline constexpr Oid kRuleOffset = 2'000'000'000;
inline constexpr Oid kConstraintOffset = 3'000'000'000;

// Those in pg_class: the users' relations and the status tables.
std::vector<const Relation*> listedRelations(const NameScope& scope);
std::vector<const Schema*> listedSchemas(const NameScope& scope);
// As in PostgreSQL, the key of a view is not a constraint.
bool hasKeyConstraint(const Relation& relation);
// The name of both the constraint and its index.
std::string keyNameOf(const Relation& relation);
// Empty if the column has none.
std::string commentOn(const Relation& relation, std::size_t column);

// A column's type as it was declared.
struct DeclaredType {
    SentType type = {};
    std::int64_t modifier = -1;  // in the form of atttypmod
};
DeclaredType declaredTypeOf(sql::DataType type, sql::SqlDialect dialect);

enum class TypeFunction : std::uint8_t {
    kInput,
    kOutput,
    kReceive,
    kSend
};
// A null `type` stands for all arrays.
Oid oidOfFunction(const PgType* type, TypeFunction function);

// The oid of a value of regclass, regtype, regproc, regnamespace or regrole.
std::optional<Oid> oidNamed(std::string_view type, const std::string& name,
                            const CatalogSubject& subject);
// The text of a constant of catalog.sql, such as '$views'. REQUIRES: there is one of this name.
std::string catalogConstant(std::string_view name, const CatalogSubject& subject);

}  // namespace foreshard::pg
