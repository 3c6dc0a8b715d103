#include "engine/server/pgwire/selects.h"

#include "engine/query/pipeline/packed_row.h"
#include "engine/query/pipeline/scalar/stored_text.h"
#include "engine/server/pgwire/catalog/catalog.h"
#include "engine/server/pgwire/catalog/system_tables.h"
#include "engine/server/pgwire/values.h"

namespace foreshard::pg {
namespace {

constexpr std::size_t kCachedPlansMax = 32;
constexpr std::size_t kCachedQueryBytesMax = 4096;
constexpr std::int64_t kOidArray = 1028;

// False unless the comparison is certain to be exact without the planner's conversions.
bool appendKeyValue(const Token& literal, sql::Column& column, sql::ValueContext& values)
{
    const bool isQuoted = literal.kind == Token::Kind::kString && literal.sql[0] == '\'';
    const bool isInteger = (isQuoted || literal.kind == Token::Kind::kNumber
                            || literal.sql.find("::\"int") != std::string::npos)
                           && literal.text.find_first_not_of("-0123456789") == std::string::npos;
    const bool isUuid = column.type.form == sql::TypeForm::kUuid
                        && literal.kind == Token::Kind::kString
                        && literal.sql.ends_with("\"uuid\")");
    const bool isExact = column.type.kind == sql::TypeKind::kBigint
                             ? isInteger
                             : column.type.kind == sql::TypeKind::kText && (isQuoted || isUuid);
    return isExact && !column.type.hasOwnOrder() && column.cells.empty() && column.texts.empty()
           && sql::appendParsedValue(column, literal.text, values);
}

// The clause in `SELECT ... FROM view WHERE key = literal [AND ...] [LIMIT ...]`. Without it, the
// lookups of all keys have one plan.
struct KeyClause {
    std::size_t first = 0;
    std::size_t end = 0;
    sql::WantedKeys keys = {};
};

KeyClause keyClauseOf(const Tokens& query, const NameScope& scope)
{
    const auto token = [&query](std::size_t i) -> const Token& { return tokenAt(query, i); };
    const auto isQuery = [](const Token& one) { return isAnyOf(one, {"select", "table"}); };
    if (!query[0].is("select") || std::ranges::count_if(query, isQuery) > 1) return {};
    const DottedName name = dottedNameAt(query, findWord(query, 0, {"from"}) + 1);
    const Relation* const view = scope.relationNamed(name.parts);
    if (view == nullptr || view->primaryKey.empty() || view->storedAs.empty()) return {};
    std::size_t i = name.end - 1;
    if (!token(i + 1).is("where")) i += token(i + 1).is("as") ? 2U : 1U;
    const Token& alias = token(i++);
    const std::size_t first = i;
    sql::RowBatch row(view->columns);
    sql::ValueContext values;
    for (std::size_t left = view->primaryKey.size(); left > 0; --left, i += 4) {
        if (!token(i).is(i == first ? "where" : "and")) return {};
        if (token(i + 1).sql == alias.sql && token(i + 2).is(".")) i += 2;
        const auto column = std::ranges::find_if(view->primaryKey, [&](std::size_t place) {
            return view->columns[place].name == token(i + 1).text;
        });
        if (column == view->primaryKey.end() || !token(i + 1).isName() || !token(i + 2).is("=")
            || !appendKeyValue(token(i + 3), row.columns[*column], values))
            return {};
    }
    if (i + 1 < query.size() && !token(i).is("limit")) return {};
    Bytes key;
    sql::packRow(row, 0, view->primaryKey, key);
    return {first, i, std::set<Bytes>{std::move(key)}};
}

}  // namespace

bool Selects::handles(const Tokens& statement)
{
    return isAnyOf(statement[0],
                   {"select", "with", "values", "table", "(", "explain", "subscribe"});
}

Status Selects::refreshCatalog()
{
    FS_TRY(SharedCatalog catalog, context_.catalog.current(context_.mayContinue));
    FS_TRY(ViewList views, context_.store.views(context_.mayContinue));
    if (catalog == catalog_ && views == views_) return {};
    catalog_ = std::move(catalog);
    views_ = std::move(views);
    plans_.clear();
    inferred_.clear();
    return {};
}

QueryContext Selects::queryContext() const
{
    return {*catalog_, *views_, context_.settings, context_.store.dialect()};
}

std::string Selects::settingsOfPlans() const
{
    return context_.settings.zoneName() + '\0' + context_.settings.values().at("search_path")
           + '\0';
}

Status Selects::inferParameters(const Tokens& query, Parameters& parameters)
{
    FS_TRY_STATUS(refreshCatalog());
    std::string text = settingsOfPlans();
    for (const Parameter& parameter : parameters)
        text.append(std::to_string(parameter.oid)) += ';';
    for (const Token& token : query)
        text.append(token.afterSpace ? " " : "").append(token.sql);
    if (const auto cached = inferred_.find(text); cached != inferred_.end()) {
        parameters = cached->second;
        return {};
    }
    std::vector<sql::DataType> types = typesOfParameters(parameters);
    for (sql::DataType& type : types)
        if (context_.store.dialect() == sql::SqlDialect::kFlink) type.modifier = 0;
    if (handles(query)) {
        // Some statements, such as INTERVAL $1, can be parsed only with their values.
        if (const Result<PreparedQuery> prepared = prepareQuery(query, queryContext());
            prepared.ok())
            if (auto found = sql::inferParameterTypes(prepared->select, prepared->scope, types);
                found.ok())
                types = std::move(found).value();
    }
    for (std::size_t i = 0; i < parameters.size(); ++i)
        if (!parameters[i].isDeclared)
            parameters[i].oid = isTypeLookup(query)
                                    ? kOidArray
                                    : wireTypeOf(types[i], sql::SqlDialect::kPostgres).oid;
    if (inferred_.size() == kCachedPlansMax) inferred_.clear();
    if (text.size() <= kCachedQueryBytesMax) inferred_[text] = parameters;
    return {};
}

Result<Selects::Planned> Selects::plan(const Tokens& statement)
{
    KeyClause clause = keyClauseOf(statement, nameScopeOf(*catalog_, context_.settings));
    std::string text = settingsOfPlans();
    for (std::size_t i = 0; i < statement.size(); ++i)
        if (i < clause.first || i >= clause.end)
            text.append(statement[i].afterSpace ? " " : "").append(statement[i].sql);
    if (const auto cached = plans_.find(text); cached != plans_.end())
        return Planned{cached->second, std::move(clause.keys)};
    Tokens query = statement;
    query[clause.end].afterSpace = true;
    query.erase(query.begin() + static_cast<std::ptrdiff_t>(clause.first),
                query.begin() + static_cast<std::ptrdiff_t>(clause.end));
    FS_TRY(PreparedQuery prepared, prepareQuery(query, queryContext()));
    const auto compiled = std::make_shared<Compiled>();
    FS_TRY(compiled->query, sql::BatchQuery::compile(std::move(prepared.select), prepared.scope));
    for (const sql::BatchQuery::Source& source : compiled->query.sources())
        compiled->origins.push_back(prepared.origins[source.table.name]);
    compiled->assignments = std::move(prepared.assignments);
    compiled->columns = compiled->query.columns();
    for (auto& [name, type] : compiled->columns)
        if (type.isArray() ? prepared.scope.dialect != context_.store.dialect()
                           : prepared.charColumns.contains(name))
            type = asCatalogType(type);
    if (plans_.size() == kCachedPlansMax) plans_.clear();
    if (prepared.scope.declarations.empty() && text.size() <= kCachedQueryBytesMax)
        plans_[text] = compiled;
    return Planned{compiled, std::move(clause.keys)};
}

Status Selects::open(const Tokens& statement, Cursor& cursor, bool withRows)
{
    const MayWait& mayContinue = context_.mayContinue;
    FS_TRY_STATUS(refreshCatalog());
    if (statement[0].is("explain")) return explain(statementOf(statement, 1), cursor);
    if (statement[0].is("subscribe")) return subscribe(statement, cursor, withRows);
    FS_TRY(const Planned planned, plan(statement));
    const auto& [query, origins, columns, assignments] = *planned.compiled;
    if (!withRows) return cursor.setRows(columns, {});
    std::vector<sql::RowPages> tables;
    for (std::size_t i = 0; i < origins.size(); ++i) {
        const sql::WantedKeys& keys = planned.keys ? planned.keys : query.sources()[i].keys;
        FS_TRY(tables.emplace_back(), context_.tables.read(origins[i], *catalog_, keys));
    }
    const auto watch = [&](std::size_t bytes) -> Status {
        FS_TRY_STATUS(mayContinue());
        return cursor.reserve(bytes);
    };
    FS_TRY(sql::RowPages rows, query.run(std::move(tables), watch));
    for (const Assignment& assignment : assignments)
        if (sizeOf(rows) > 0) FS_TRY_STATUS(assign(assignment));
    return cursor.setRows(columns, std::move(rows));
}

Status Selects::assign(const Assignment& assignment) const
{
    if (!assignment.name || !context_.set)
        return Error{Errc::kUnsupported, "set_config() cannot compute its arguments"}.withAdvice(
            "pass constants or parameters");
    std::vector<std::string> values = {assignment.value};
    if (sameName(*assignment.name, "search_path")) values = searchPathOf(assignment.value, "$user");
    if (values.empty()) values.emplace_back();
    for (std::string& value : values)
        value = inQuotes(value, '\'');
    std::vector<Tokens> statements;
    FS_TRY_STATUS(splitStatements((assignment.isLocal ? "SET LOCAL " : "SET ")
                                      + inQuotes(*assignment.name, '"') + " = "
                                      + sql::planner::listText(values),
                                  statements));
    return context_.set(statements.at(0));
}

Status Selects::lock(const Tokens& statement)
{
    FS_TRY_STATUS(refreshCatalog());
    const std::size_t mode = findWord(statement, 0, {"in"});
    if (!tokenAt(statement, mode + 1).is("access") || !tokenAt(statement, mode + 2).is("share"))
        return sql::planner::refusedAt(statement[0].at, "this mode of LOCK",
                                       "use IN ACCESS SHARE MODE");
    const NameScope scope = nameScopeOf(*catalog_, context_.settings);
    for (std::size_t i = statement[1].is("table") ? 1 : 0; i < mode;
         i = findWord(statement, i + 1, {",", "in"})) {
        const auto relation =
            relationAt(statement, i + (statement[i + 1].is("only") ? 2 : 1), scope);
        if (!relation.ok()) return relation.error();
    }
    return {};
}

Status Selects::explain(const Tokens& statement, Cursor& cursor)
{
    FS_TRY(const Planned planned, plan(statement));
    TextRows lines;
    const sql::BatchQuery& query = planned.compiled->query;
    const std::vector<TableOrigin>& origins = planned.compiled->origins;
    for (std::size_t i = 0; i < origins.size(); ++i)
        if (!origins[i].name.empty())
            lines.push_back(
                {(planned.keys || query.sources()[i].keys ? "Key lookup in " : "Scan of ")
                 + origins[i].name});
    for (const sql::Stage& stage : query.plan().stages)
        if (!std::holds_alternative<sql::PassOperator>(stage.operation))
            lines.push_back({"Stage " + stage.name + ": " + stage.summary});
    const sql::Fields columns = {{"QUERY PLAN", {sql::TypeKind::kText}}};
    return cursor.setRows(columns, pagesOfTexts(columns, lines));
}

Status Selects::subscribe(const Tokens& statement, Cursor& cursor, bool withRows)
{
    const std::size_t name = tokenAt(statement, 1).is("to") ? 2 : 1;
    if (!tokenAt(statement, name).isName()
        || dottedNameAt(statement, name).end + 1 != statement.size())
        return sql::planner::invalidAt(
            tokenAt(statement, name).at,
            "this is not the name of a materialized view: write SUBSCRIBE and a name from \\dv");
    FS_TRY(const Relation* const relation,
           relationAt(statement, name, nameScopeOf(*catalog_, context_.settings)));
    FS_TRY(const sql::Output* const view, storedViewOf(*relation, queryContext()));
    FS_TRY(ViewChanges changes,
           withRows ? context_.store.subscribe(*view, context_.lagBytesMax, context_.mayContinue)
                    : ViewChanges());
    cursor.setChanges(view->columns, std::move(changes));
    return {};
}

}  // namespace foreshard::pg
