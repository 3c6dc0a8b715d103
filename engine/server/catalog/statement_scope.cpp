#include "engine/server/catalog/statement_scope.h"

#include "engine/common/base/letter_case.h"
#include "engine/common/env/real/system_random.h"
#include "engine/server/catalog/definitions.h"
#include "engine/server/views/view_messages.h"

namespace foreshard::catalog {
namespace {

bool isOwnSchema(const pg::Schema* schema)
{
    return schema != nullptr
           && (schema->oid == kPublicSchemaId || schema->oid >= pg::kFirstUserOid);
}

Error unknownObject(const std::vector<std::string>& parts, ObjectKind kind, const Token& at)
{
    std::string name;
    for (const std::string& part : parts)
        name += (name.empty() ? "" : ".") + part;
    const SqlState state = kind == ObjectKind::kSchema               ? SqlState::kUndefinedSchema
                           : nameGroupOf(kind) == ObjectKind::kTable ? SqlState::kUndefinedTable
                                                                     : SqlState::kUndefinedObject;
    return errorAt(at, state, std::string(nameOf(kind)) + " \"" + name + "\" does not exist",
                   "list the objects with SHOW OBJECTS");
}

// The schemas in which the last part of the name may be.
Result<std::vector<ObjectId>> schemasOf(const std::vector<std::string>& parts, ObjectKind kind,
                                        const pg::NameScope& names, const Token& at)
{
    const bool isSchema = nameGroupOf(kind) == ObjectKind::kSchema;
    if (parts.size() > (isSchema ? 1U : 3U)
        || (parts.size() == 3 && !sameName(parts[0], names.database)))
        return errorAt(at, SqlState::kSyntaxError, "the name is not in database " + names.database,
                       "omit its first part");
    if (isSchema) return std::vector<ObjectId>{0};
    const bool isInPublic = nameGroupOf(kind) != ObjectKind::kTable;
    std::vector<ObjectId> schemas;
    for (const std::string& name : parts.size() > 1 ? std::vector{parts[parts.size() - 2]}
                                   : isInPublic     ? std::vector<std::string>{"public"}
                                                    : names.searchPath)
        if (const pg::Schema* const schema = names.schemaNamed(name); isOwnSchema(schema))
            schemas.push_back(schema->oid);
    if (isInPublic && schemas != std::vector{kPublicSchemaId})
        return sql::planner::refusedAt(at.at, std::string("a ") + nameOf(kind) + " outside public",
                                       "omit the schema");
    return schemas;
}

}  // namespace

pg::NameScope StatementScope::names() const { return pg::nameScopeOf(relations, context.settings); }

Result<ObjectPlace> StatementScope::readNewName(StatementReader& in, ObjectKind kind) const
{
    const Token& at = in.peek();
    FS_TRY(const std::vector<std::string> parts, in.dottedName());
    FS_TRY(const std::vector<ObjectId> schemas, schemasOf(parts, kind, names(), at));
    if (!schemas.empty()) return ObjectPlace{schemas.front(), parts.back()};
    return errorAt(at, SqlState::kUndefinedSchema,
                   parts.size() > 1
                       ? "there is no schema \"" + parts[parts.size() - 2] + "\" for new objects"
                       : "search_path has no schema for new objects",
                   "use public, or CREATE SCHEMA first");
}

Result<const CatalogObject*> StatementScope::find(const std::vector<std::string>& parts,
                                                  ObjectKind kind, const Token& at,
                                                  bool mayBeMissing) const
{
    FS_TRY(const std::vector<ObjectId> schemas, schemasOf(parts, kind, names(), at));
    for (const ObjectId schema : schemas) {
        if (const CatalogObject* const object = catalog.find(schema, parts.back(), kind))
            return object;
        FS_TRY_STATUS(checkUnreserved({schema, parts.back()}, kind, at));
    }
    if (mayBeMissing) return nullptr;
    return unknownObject(parts, kind, at);
}

Result<const CatalogObject*> StatementScope::readObject(StatementReader& in, ObjectKind kind,
                                                        bool mayBeMissing) const
{
    const Token& at = in.peek();
    FS_TRY(const std::vector<std::string> parts, in.dottedName());
    return find(parts, kind, at, mayBeMissing);
}

Status StatementScope::checkUnreserved(const ObjectPlace& place, ObjectKind kind,
                                       const Token& at) const
{
    const pg::Schema* const schema =
        nameGroupOf(kind) == ObjectKind::kSchema ? names().schemaNamed(place.name) : nullptr;
    if (schema != nullptr && catalog.find(schema->oid) == nullptr)
        return errorAt(at, SqlState::kDuplicateSchema,
                       "schema \"" + schema->name + "\" belongs to the server", "use another name");
    const pg::Relation* const view = nameGroupOf(kind) == ObjectKind::kTable
                                         ? relations.relationNamed(place.schema, place.name)
                                         : nullptr;
    if (view == nullptr || catalog.find(view->oid) != nullptr) return {};
    const CatalogObject* const job = catalog.find(place.schema);
    return errorAt(at, SqlState::kDuplicateTable,
                   "view \"" + view->name + "\" belongs to "
                       + (job != nullptr ? catalog.titleOf(*job) : "the deployed job"),
                   "change that job with `foreshard deploy`, or use another name");
}

Status StatementScope::checkMayDefine() const
{
    if (!cluster.host().refusesChanges) return {};
    return sql::withState(SqlState::kInsufficientPrivilege,
                          Error{Errc::kInvalid,
                                "this machine does not change the catalog: it runs with "
                                "--no-deploy, or lacks the role control"}
                              .withAdvice("connect to another machine"));
}

Result<SelectedRows> StatementScope::select(const Tokens& query, bool withRows) const
{
    if (!pg::isAnyOf(query[0], {"select", "with", "values", "table", "("}))
        return StatementReader(query).unexpected("a query");
    pg::Cursor cursor(context.memory);
    FS_TRY_STATUS(context.selects.open(query, cursor, withRows));
    SelectedRows selected{cursor.columns()};
    for (std::size_t bytes = 0; const std::optional<BytesView> row = cursor.next();) {
        // A page holds equal rows only once.
        FS_TRY_STATUS(cursor.reserve(bytes += sizeof(Bytes) + row->size()));
        selected.rows.emplace_back(*row);
    }
    return selected;
}

Status StatementScope::planJob(const JobCatalog& within, CatalogObject& object) const
{
    SystemRandom random;
    CatalogJob job{random.next() | 1U, random.next() | 1U};
    const auto streams = cluster.streams();
    FS_TRY(JobDefinition definition,
           JobDefinition::of(within, object, streams.ok() ? streams->get() : nullptr, job.id));
    FS_TRY(const SqlJob compiled, definition.compile());
    if (const auto& settings = context.settings.values(); settings.contains("replaces_job"))
        definition.restoredGeneration =
            std::strtoull(settings.at("replaces_job").c_str(), nullptr, 10);
    job.partitions = definition.partitions;
    for (const sql::SourceTable& table : compiled.plan.sources) {
        const auto found = definition.streams.find(table.name);
        job.streams.push_back(found == definition.streams.end() ? 0 : found->second);
    }
    FS_TRY(const std::vector<std::string> warnings, cluster.host().prepare(definition, job));
    for (const std::string& warning : compiled.warnings)
        context.notice(warning.substr(warning.find(": ") + 2));
    std::ranges::for_each(warnings, context.notice);
    if (object.kind == ObjectKind::kMaterializedView)
        object.shape = encodeView(compiled.plan.outputs.front());
    if (object.kind == ObjectKind::kJob) object.shape = shapeOfJob(compiled.plan);
    object.job = std::move(job);
    return {};
}

std::optional<ObjectKind> readObjectKind(StatementReader& in)
{
    if (in.accept({"materialized", "view"})) return ObjectKind::kMaterializedView;
    if (in.accept({"source"})) return ObjectKind::kTable;
    const std::optional<ObjectKind> kind = named<ObjectKind>(lowerCase(in.peek().text));
    return kind && in.accept({nameOf(*kind)}) ? kind : std::nullopt;
}

std::string tagOf(const std::string& verb, ObjectKind kind)
{
    return upperCase(verb + ' ' + nameOf(kind));
}

}  // namespace foreshard::catalog
