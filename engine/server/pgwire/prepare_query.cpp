#include "engine/server/pgwire/prepare_query.h"

#include "engine/server/pgwire/catalog/catalog.h"
#include "engine/server/pgwire/catalog/system_tables.h"
#include "engine/server/pgwire/resolve_names.h"

#include <algorithm>
#include <set>

namespace foreshard::pg {
namespace {

constexpr std::size_t kNestedViewsMax = 100;

Result<Tokens> onlyStatementOf(const std::string& text, TextPosition at)
{
    std::vector<Tokens> statements;
    FS_TRY_STATUS(splitStatements(text, statements));
    if (statements.size() != 1) return Error{Errc::kInvalid, "it is not one query"};
    for (Token& token : statements[0])
        token.at = at;
    return std::move(statements[0]);
}

bool readsOnlyCatalog(const ResolvedQuery& query)
{
    if (query.relations.empty()) return mentions(query.tokens, "current_schemas");
    return std::ranges::all_of(query.relations, [](const Relation* relation) {
        return relation->schema == kCatalogSchema || relation->schema == kInformationSchema;
    });
}

class QueryPreparer {
public:
    QueryPreparer(const QueryContext& context, TextPosition at) : context_(context), at_(at) {}

    Result<PreparedQuery> prepare(const Tokens& query)
    {
        const NameScope names = nameScopeOf(context_.catalog, context_.settings);
        out_.scope.timeZone = context_.settings.zoneName();
        out_.scope.dialect = context_.dialect;
        FS_TRY(Tokens tokens, resolve(query, names, 0));
        addFunctions(tokens);
        // Views and functions are defined in PostgreSQL's dialect.
        if (!views_.empty()) out_.scope.dialect = sql::SqlDialect::kPostgres;
        const std::size_t stored = out_.scope.tables.size();
        FS_TRY(CatalogQuery parsed,
               parseWithCatalog(std::move(tokens), std::move(views_),
                                {names, context_.settings, context_.dialect}, out_.scope));
        for (const sql::Output& table : std::span(out_.scope.tables).subspan(stored))
            out_.origins[table.name] = {table, false, table.name.substr(table.name.find('.') + 1)};
        out_.select = std::move(parsed.select);
        out_.charColumns = std::move(parsed.charColumns);
        out_.assignments = std::move(parsed.assignments);
        return std::move(out_);
    }

private:
    Result<Tokens> resolve(const Tokens& query, const NameScope& scope, std::size_t depth)
    {
        FS_TRY(const ResolvedQuery resolved, resolveNames(query, scope));
        for (const Relation* const relation : resolved.relations) {
            if (relation->oid < kFirstUserOid || !added_.insert(relation->oid).second) continue;
            const bool isPlain =
                relation->kind == RelationKind::kView && relation->storedAs.empty();
            FS_TRY_STATUS(isPlain ? addPlainView(*relation, depth) : addStored(*relation));
        }
        const bool isOfCatalog = readsOnlyCatalog(resolved);
        if (isOfCatalog && depth == 0) out_.scope.dialect = sql::SqlDialect::kPostgres;
        return rewriteForCatalog(resolved.tokens, isOfCatalog);
    }

    void addFunctions(const Tokens& query)
    {
        const std::vector<Function>& functions = context_.catalog.functions;
        for (auto function = functions.rbegin(); function != functions.rend(); ++function) {
            const auto calls = [&](const Tokens& words) { return mentions(words, function->name); };
            if (!calls(query) && std::ranges::none_of(views_, calls)) continue;
            if (Result<Tokens> statement = onlyStatementOf(function->statement, at_);
                statement.ok())
                views_.insert(views_.begin(), std::move(*statement));
        }
    }

    Status addStored(const Relation& relation)
    {
        FS_TRY(const sql::Output* const stored, storedViewOf(relation, context_));
        sql::Output& table = out_.scope.tables.emplace_back(*stored);
        table.name = flatName(relation);
        for (std::size_t i = 0; i < std::min(table.columns.size(), relation.columns.size()); ++i)
            table.columns[i].name = relation.columns[i].name;
        out_.origins[table.name] = {*stored, true, relation.name};
        return {};
    }

    Status addPlainView(const Relation& view, std::size_t depth)
    {
        if (depth == kNestedViewsMax)
            return sql::planner::tooLargeAt(at_, "the query", kNestedViewsMax, "levels of views");
        NameScope scope = nameScopeOf(context_.catalog, context_.settings);
        scope.searchPath = {scope.schemaOf(view).name, "public"};
        scope.database.clear();
        const std::string task = "read the definition of " + view.name;
        FS_TRY(const Tokens definition, onlyStatementOf(view.definition, at_).during(task));
        FS_TRY(Tokens query, resolve(definition, scope, depth + 1).during(task));
        std::vector<std::string> columns;
        columns.reserve(view.columns.size());
        for (const sql::Field& column : view.columns)
            columns.push_back(inQuotes(column.name, '"'));
        const std::string list = columns.empty() ? "" : '(' + sql::planner::listText(columns) + ')';
        FS_TRY(const Tokens head,
               onlyStatementOf("CREATE VIEW " + flatName(view) + list + " AS", at_));
        query[0].afterSpace = true;
        query.insert(query.begin(), head.begin(), head.end() - 1);
        views_.push_back(std::move(query));
        return {};
    }

    const QueryContext& context_;
    TextPosition at_;
    std::set<Oid> added_;
    std::vector<Tokens> views_;
    PreparedQuery out_;
};

}  // namespace

NameScope nameScopeOf(const Catalog& catalog, const Settings& settings)
{
    const Settings::Values& values = settings.values();
    return {catalog, searchPathOf(values.at("search_path"), values.at("session_authorization")),
            values.at("database"), &systemCatalog()};
}

Result<const sql::Output*> storedViewOf(const Relation& relation, const QueryContext& context)
{
    if (relation.storedAs.empty() || relation.oid < kFirstUserOid)
        return Error{Errc::kUnsupported, "the rows of " + relation.name + " are not stored"}
            .withAdvice("read a materialized view that selects from it");
    const auto stored = std::ranges::find(context.views, relation.storedAs, &sql::Output::name);
    if (stored != context.views.end()) return &*stored;
    return Error{Errc::kUnavailable, relation.name + " cannot be read yet: its job is starting"}
        .withAdvice("repeat the statement");
}

Result<PreparedQuery> prepareQuery(const Tokens& query, const QueryContext& context)
{
    if (query.size() < 2) return sql::planner::invalidAt(query[0].at, "no query: add a SELECT");
    return QueryPreparer(context, query[0].at).prepare(query);
}

}  // namespace foreshard::pg
