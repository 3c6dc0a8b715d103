#include "engine/server/pgwire/relations.h"

#include <algorithm>

namespace foreshard::pg {
namespace {

template <class Object, class Test>
const Object* firstObject(const std::vector<Object>& objects, Test test)
{
    const auto found = std::ranges::find_if(objects, test);
    return found == objects.end() ? nullptr : &*found;
}

}  // namespace

const Schema* Catalog::schemaOf(Oid oid) const
{
    return firstObject(schemas, [oid](const Schema& one) { return one.oid == oid; });
}

const Schema* Catalog::schemaNamed(std::string_view name) const
{
    return firstObject(schemas, [name](const Schema& one) { return one.name == name; });
}

const Relation* Catalog::relationOf(Oid oid) const
{
    return firstObject(relations, [oid](const Relation& one) { return one.oid == oid; });
}

const Relation* Catalog::relationNamed(Oid schema, std::string_view name) const
{
    return firstObject(
        relations, [&](const Relation& one) { return one.schema == schema && one.name == name; });
}

Catalog catalogOfViews(const std::vector<sql::Output>& views)
{
    Catalog catalog{{{kPublicSchema, "public"}}};
    for (const sql::Output& view : views)
        catalog.relations.push_back(
            {.oid = kFirstUserOid + std::ssize(catalog.relations),
             .name = view.name,
             .kind = RelationKind::kView,
             .columns = view.columns,
             .primaryKey = view.primaryKey,
             .definition = view.options.contains("query") ? view.options.at("query") : "",
             .storedAs = view.name});
    return catalog;
}

}  // namespace foreshard::pg
