#include "engine/common/base/letter_case.h"
#include "engine/common/env/real/system_random.h"
#include "engine/common/model/job/event_time.h"
#include "engine/server/catalog/statements.h"
#include "engine/server/pgwire/catalog/system_tables.h"

namespace foreshard::catalog {
namespace {

Result<ObjectKind> expectKind(StatementReader& in)
{
    if (const std::optional<ObjectKind> kind = readObjectKind(in)) return *kind;
    return sql::planner::refusedAt(in.peek().at, "this kind of object",
                                   "name a SCHEMA, TABLE, VIEW, MATERIALIZED VIEW, SINK, FUNCTION, "
                                   "SECRET or JOB");
}

// Null after IF EXISTS if there is none.
Result<const CatalogObject*> readObjectOfKind(StatementReader& in, ObjectKind kind,
                                              bool mayBeMissing, const StatementScope& scope,
                                              bool takesViewForTable = false)
{
    const Token& at = in.peek();
    FS_TRY(const CatalogObject* const object, scope.readObject(in, kind, mayBeMissing));
    if (kind == ObjectKind::kFunction && in.peek().is("(")) FS_TRY_STATUS(in.parenthesized());
    if (object == nullptr)
        scope.context.notice(std::string("the ") + nameOf(kind) + " does not exist, skipping");
    else if (object->kind != kind && !(takesViewForTable && kind == ObjectKind::kTable))
        return errorAt(at, SqlState::kWrongObjectType,
                       scope.catalog.titleOf(*object) + " is not a " + nameOf(kind),
                       "write " + upperCase(nameOf(object->kind)) + " instead");
    return object;
}

// Gives the table a new stream, and its views new jobs. `task` is for errors.
Status replaceStream(ObjectId id, const std::string& task, const Token& at,
                     const StatementScope& scope)
{
    FS_TRY(const SharedJobCatalog before, scope.transaction.draft(scope.context.mayWait));
    JobCatalog after = *before;
    std::vector<CatalogObject> replaced{*before->find(id)};
    const std::uint64_t old = std::exchange(replaced[0].stream, SystemRandom().next() | 1U);
    *std::ranges::find(after.objects, id, &CatalogObject::id) = replaced[0];
    for (const CatalogObject* const reader : before->dependentsOf(id)) {
        if (reader->kind == ObjectKind::kSink)
            return errorAt(
                at, SqlState::kDependentObjects,
                "cannot " + task + ": " + before->titleOf(*reader) + " has delivered its rows",
                "drop the sink first");
        if (reader->job.id != 0)
            FS_TRY_STATUS(scope.planJob(after, replaced.emplace_back(*reader)));
    }
    return scope.edit([replaced, old](JobCatalog& catalog) -> Status {
        bool isUnchanged = std::ranges::count(catalog.objects, old, &CatalogObject::stream) > 0;
        for (CatalogObject& object : catalog.objects) {
            const auto next = std::ranges::find(replaced, object.id, &CatalogObject::id);
            if (next != replaced.end()) {
                catalog.discardStorage(object);
                std::tie(object.stream, object.job, object.shape) =
                    std::tie(next->stream, next->job, next->shape);
            }
            for (const std::uint64_t stream : object.job.streams)
                if (stream != 0
                    && std::ranges::count(catalog.objects, stream, &CatalogObject::stream) == 0)
                    isUnchanged = false;
        }
        if (isUnchanged) return {};
        return sql::withState(
            SqlState::kSerializationFailure,
            Error{Errc::kBusy, "another session has changed the table or its views"}.withAdvice(
                "repeat the statement"));
    });
}

// Copies what the broker still has of the table to a new stream.
Status acceptDataLoss(const CatalogObject& table, const Token& at, const StatementScope& scope)
{
    if (table.stream == 0)
        return errorAt(at, SqlState::kWrongObjectType,
                       scope.catalog.titleOf(table) + " has no pushed rows",
                       "name a table without a connector");
    FS_TRY(const std::shared_ptr<PushedTable> old, scope.cluster.tableOf(table));
    FS_TRY(RowEdits edits, old->remainingEdits(scope.context.mayWait));
    std::map<Bytes, BytesView> rows;  // by key
    for (RowEdit& edit : edits)
        if (old->codec().hasKey())
            edit.before = std::exchange(
                rows[old->codec().keyOf(edit.after.empty() ? edit.before : edit.after)],
                edit.after);
    FS_TRY_STATUS(replaceStream(table.id, "accept the loss", at, scope));
    FS_TRY(const SharedJobCatalog after, scope.transaction.draft(scope.context.mayWait));
    return scope.transaction.add(*after->find(table.id), {std::move(edits)});
}

Status setTextRows(pg::Cursor& cursor, const std::vector<std::string>& names,
                   const pg::TextRows& rows)
{
    sql::Fields columns;
    for (const std::string& name : names) {
        const bool isCount = name == "partitions" || name == "version" || name == "lag_ms"
                             || name == "late_rows" || name.ends_with("records");
        columns.push_back({name, {isCount ? sql::TypeKind::kBigint : sql::TypeKind::kText}});
    }
    return cursor.setRows(columns, pg::pagesOfTexts(columns, rows));
}

Status showJobs(const StatementScope& scope, pg::Cursor& cursor)
{
    FS_TRY(const std::vector<CatalogEntry> states, scope.cluster.jobs(scope.context.mayWait));
    pg::TextRows rows;
    const auto add = [&rows](const CatalogEntry& job, std::size_t partitions) {
        rows.push_back({job.name, job.kind, job.state, std::to_string(partitions),
                        sql::planner::listText(job.machines), std::to_string(job.records),
                        std::to_string(job.lagRecords), std::to_string(job.lagMs), job.problem,
                        std::to_string(job.lateRows)});
    };
    for (const CatalogEntry& job : states)
        if (job.kind == kDeployedKind) add(job, job.machines.size());
    for (const CatalogObject* const object : scope.catalog.listed()) {
        if (object->job.id == 0) continue;
        const auto found = std::ranges::find(states, object->job.id, &CatalogEntry::generation);
        CatalogEntry job =
            found != states.end() ? *found : CatalogEntry{.name = {}, .state = "starting"};
        job.name = scope.catalog.fullName(*object);
        job.kind = kindText(*object);
        add(job, object->job.partitions);
    }
    return setTextRows(cursor,
                       {"name", "kind", "state", "partitions", "machines", "records", "lag_records",
                        "lag_ms", "problem", "late_rows"},
                       rows);
}

Status showObjects(const JobCatalog& catalog, pg::Cursor& cursor)
{
    pg::TextRows rows;
    for (const CatalogObject& object : catalog.objects) {
        std::vector<std::string> reads;
        reads.reserve(object.reads.size());
        for (const ObjectId id : object.reads)
            reads.push_back(catalog.fullName(*catalog.find(id)));
        rows.push_back(
            {catalog.fullName(object), nameOf(object.kind), sql::planner::listText(reads)});
    }
    return setTextRows(cursor, {"name", "kind", "depends_on"}, rows);
}

Status showVersions(StatementReader& in, const StatementScope& scope, pg::Cursor& cursor)
{
    const Token& at = in.peek();
    FS_TRY(const CatalogObject* const object, scope.readObject(in, ObjectKind::kTable));
    FS_TRY_STATUS(in.expectEnd());
    if (object->job.id == 0)
        return errorAt(at, SqlState::kWrongObjectType,
                       scope.catalog.titleOf(*object) + " has no job, and so no versions",
                       "name a materialized view or a sink");
    pg::TextRows rows;
    for (const JobVersion& one : shownVersionsOf(scope.catalog, *object))
        rows.push_back({std::to_string(one.number), isoMoment(one.createdMs), one.actor,
                        one.summary, one.sql});
    return setTextRows(cursor, {"version", "time", "actor", "change", "statement"}, rows);
}

}  // namespace

Result<std::string> runDrop(StatementReader& in, const StatementScope& scope)
{
    FS_TRY(const ObjectKind kind, expectKind(in));
    const bool mayBeMissing = in.accept({"if", "exists"});
    std::vector<const CatalogObject*> objects;
    do {
        FS_TRY(objects.emplace_back(), readObjectOfKind(in, kind, mayBeMissing, scope));
    } while (in.accept({","}));
    const bool cascades = in.accept({"cascade"});
    if (!cascades) in.accept({"restrict"});
    FS_TRY_STATUS(in.expectEnd());
    std::erase(objects, nullptr);
    // An object comes after those that it reads.
    std::ranges::sort(objects, std::greater());
    for (const CatalogObject* const object : objects) {
        FS_TRY_STATUS(scope.edit([id = object->id, cascades](JobCatalog& catalog) {
            return catalog.drop(id, cascades);
        }));
        for (const CatalogObject* const dependent : scope.catalog.dependentsOf(object->id))
            if (std::ranges::count(objects, dependent) == 0)
                scope.context.notice("drop cascades to " + scope.catalog.titleOf(*dependent));
    }
    return tagOf("drop", kind);
}

Result<std::string> runAlter(StatementReader& in, const StatementScope& scope)
{
    FS_TRY(const ObjectKind kind, expectKind(in));
    const bool mayBeMissing = in.accept({"if", "exists"});
    FS_TRY(const CatalogObject* const object,
           readObjectOfKind(in, kind, mayBeMissing, scope, true));
    if (const Token& word = in.peek(); in.accept({"accept", "data", "loss"})) {
        FS_TRY_STATUS(in.expectEnd());
        if (object != nullptr) FS_TRY_STATUS(acceptDataLoss(*object, word, scope));
        return tagOf("alter", kind);
    }
    if (!in.accept({"rename", "to"}))
        return sql::planner::refusedAt(in.peek().at, "this change",
                                       "use RENAME TO, or CREATE OR REPLACE");
    const Token& at = in.peek();
    FS_TRY(const std::string name, in.name());
    FS_TRY_STATUS(in.expectEnd());
    if (object == nullptr) return tagOf("alter", kind);
    FS_TRY_STATUS(scope.checkUnreserved({object->schema, name}, object->kind, at));
    FS_TRY_STATUS(scope.edit(
        [id = object->id, name](JobCatalog& catalog) { return catalog.rename(id, name); }));
    return tagOf("alter", kind);
}

// A materialized view is always current.
Result<std::string> runRefresh(StatementReader& in, const StatementScope& scope)
{
    FS_TRY_STATUS(in.expect({"materialized", "view"}));
    in.accept({"concurrently"});
    FS_TRY_STATUS(readObjectOfKind(in, ObjectKind::kMaterializedView, false, scope));
    in.accept({"with", "data"});
    FS_TRY_STATUS(in.expectEnd());
    return tagOf("refresh", ObjectKind::kMaterializedView);
}

Result<std::string> runTruncate(StatementReader& in, const StatementScope& scope)
{
    in.accept({"table"});
    do {
        in.accept({"only"});
        const Token& at = in.peek();
        FS_TRY(const CatalogObject* const table,
               readObjectOfKind(in, ObjectKind::kTable, false, scope));
        if (table->stream != 0 && shapeOf(*table).primaryKey.empty()) {
            // Rows without a key cannot be retracted.
            FS_TRY_STATUS(
                replaceStream(table->id, "truncate a table without a primary key", at, scope));
            continue;
        }
        const Tokens deletion =
            (QueryWriter(at.at) << "FROM " + qualifiedName(scope.catalog, *table)).take();
        StatementReader rest(deletion);
        FS_TRY_STATUS(runDelete(rest, scope));
    } while (in.accept({","}));
    if (!in.accept({"cascade"})) in.accept({"restrict"});
    FS_TRY_STATUS(in.expectEnd());
    return tagOf("truncate", ObjectKind::kTable);
}

Status runShow(StatementReader& in, const StatementScope& scope, pg::Cursor& rows)
{
    if (in.accept({"versions"})) return showVersions(in, scope, rows);
    const bool showsJobs = in.accept({"jobs"});
    if (showsJobs || in.accept({"objects"})) {
        FS_TRY_STATUS(in.expectEnd());
        return showsJobs ? showJobs(scope, rows) : showObjects(scope.catalog, rows);
    }
    FS_TRY_STATUS(in.expect({"create"}));
    FS_TRY(const ObjectKind kind, expectKind(in));
    FS_TRY(const CatalogObject* const object, readObjectOfKind(in, kind, false, scope, true));
    FS_TRY_STATUS(in.expectEnd());
    return setTextRows(
        rows, {"name", "statement"},
        {{scope.catalog.fullName(*object), createStatementOf(scope.catalog, *object)}});
}

}  // namespace foreshard::catalog
