#pragma once
// Catalog lists the schemas and relations that clients can name. Name resolution and the tables of
// pg_catalog derive from it. A plain value; pure.
#include "engine/query/pipeline/plan.h"

namespace foreshard::pg {

// Unique among all schemas and relations.
using Oid = std::int64_t;

inline constexpr Oid kPublicSchema = 2200;
// Lower ones belong to the server. An oid must be less than 1,000,000,000.
inline constexpr Oid kFirstUserOid = 16'384;

struct Schema {
    Oid oid = 0;
    std::string name = {};
};

// As pg_class shows it.
enum class RelationKind : char {
    kTable = 'r',
    kView = 'v',
    kMaterializedView = 'm'
};

struct Relation {
    Oid oid = 0;
    Oid schema = kPublicSchema;
    std::string name = {};
    RelationKind kind = RelationKind::kTable;
    sql::Fields columns = {};
    sql::ColumnList primaryKey = {};
    // The text of a view's SELECT. A name without a schema is in the view's schema, or in public.
    std::string definition = {};
    std::vector<Oid> reads = {};
    // The name of its sql::Output in the ViewStore. Without one, a query expands a plain view from
    // its definition, and cannot read any other relation.
    std::string storedAs = {};
};

struct Function {
    std::string name = {};
    std::string statement = {};  // its CREATE FUNCTION
};

struct Catalog {
    std::vector<Schema> schemas = {};  // with public, but without those of the server
    std::vector<Relation> relations = {};
    std::vector<Function> functions = {};  // each after those that it calls
    std::string whyIncomplete = {};        // empty: no relation is missing

    // Names must match exactly. Null if there is none.
    const Schema* schemaOf(Oid oid) const;
    const Schema* schemaNamed(std::string_view name) const;
    const Relation* relationOf(Oid oid) const;
    const Relation* relationNamed(Oid schema, std::string_view name) const;
};

// A job's views, in the schema public. They have the kind kView, so that \dv and tools that know no
// materialized views list them.
Catalog catalogOfViews(const std::vector<sql::Output>& views);

}  // namespace foreshard::pg
