#include "engine/server/pgwire/selects.h"

#include "engine/query/pipeline/packed_row.h"
#include "engine/query/pipeline/scalar/stored_text.h"
#include "engine/server/pgwire/catalog.h"
#include "engine/server/pgwire/system_tables.h"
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

KeyClause keyClauseOf(const Tokens& query, const std::vector<sql::Output>& views)
{
    const auto token = [&query](std::size_t i) -> const Token& { return tokenAt(query, i); };
    const auto isQuery = [](const Token& one) { return isAnyOf(one, {"select", "table"}); };
    if (!query[0].is("select") || std::ranges::count_if(query, isQuery) > 1) return {};
    std::size_t i = findWord(query, 0, {"from"}) + 1;
    if (token(i).text == "public" && token(i + 1).is(".")) i += 2;
    const sql::Output* const view = tableNamed(views, token(i).text);
    if (view == nullptr || view->primaryKey.empty()) return {};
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

Status Selects::refreshViews()
{
    FS_TRY(const ViewList views, context_.store.views(context_.mayContinue));
    if (std::exchange(views_, views) == views) return {};
    plans_.clear();
    inferred_.clear();
    return {};
}

Result<sql::QueryScope> Selects::scopeFor(const Tokens& rewritten) const
{
    if (rewritten.size() < 2)
        return sql::planner::invalidAt(rewritten[0].at, "no query: add a SELECT");
    FS_TRY(sql::QueryScope scope, scopeOf(rewritten, *views_, context_.settings));
    scope.dialect = context_.store.dialect();
    return scope;
}

Status Selects::inferParameters(const Tokens& query, Parameters& parameters)
{
    FS_TRY_STATUS(refreshViews());
    std::string text;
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
        if (context_.store.dialect() == sql::SqlDialect::kDefault) type.modifier = 0;
    if (handles(query)) {
        Tokens rewritten = rewriteForCatalog(query, *views_, context_.settings);
        FS_TRY(const sql::QueryScope scope, scopeFor(rewritten));
        // Some statements, such as INTERVAL $1, can be parsed only with their values.
        if (auto found = sql::inferParameterTypes(std::move(rewritten), scope, types); found.ok())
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
    KeyClause clause = keyClauseOf(statement, *views_);
    std::string text = context_.settings.zoneName() + ';';
    for (std::size_t i = 0; i < statement.size(); ++i)
        if (i < clause.first || i >= clause.end)
            text.append(statement[i].afterSpace ? " " : "").append(statement[i].sql);
    if (const auto cached = plans_.find(text); cached != plans_.end())
        return Planned{cached->second, std::move(clause.keys)};
    Tokens query = statement;
    query[clause.end].afterSpace = true;
    query.erase(query.begin() + static_cast<std::ptrdiff_t>(clause.first),
                query.begin() + static_cast<std::ptrdiff_t>(clause.end));
    query = rewriteForCatalog(query, *views_, context_.settings);
    FS_TRY(const sql::QueryScope scope, scopeFor(query));
    FS_TRY(sql::BatchQuery compiled, sql::BatchQuery::compile(std::move(query), scope));
    Planned planned{std::make_shared<sql::BatchQuery>(std::move(compiled)), std::move(clause.keys)};
    if (plans_.size() == kCachedPlansMax) plans_.clear();
    if (scope.declarations.empty() && text.size() <= kCachedQueryBytesMax)
        plans_[text] = planned.query;
    return planned;
}

Status Selects::open(const Tokens& statement, Cursor& cursor, bool withRows)
{
    const MayWait& mayContinue = context_.mayContinue;
    FS_TRY_STATUS(refreshViews());
    if (statement[0].is("explain")) return explain(statementOf(statement, 1), cursor);
    if (statement[0].is("subscribe")) return subscribe(statement, cursor, withRows);
    FS_TRY(const Planned planned, plan(statement));
    if (!withRows) return cursor.setRows(planned.query->columns(), {});
    std::vector<sql::RowPages> tables;
    for (const sql::BatchQuery::Source& source : planned.query->sources()) {
        const sql::WantedKeys& keys = planned.keys ? planned.keys : source.keys;
        FS_TRY(tables.emplace_back(),
               context_.tables.read(source.table, tableNamed(*views_, source.table.name) != nullptr,
                                    keys));
    }
    const auto watch = [&](std::size_t bytes) -> Status {
        FS_TRY_STATUS(mayContinue());
        return cursor.reserve(bytes);
    };
    FS_TRY(sql::RowPages rows, planned.query->run(std::move(tables), watch));
    return cursor.setRows(planned.query->columns(), std::move(rows));
}

Status Selects::explain(const Tokens& statement, Cursor& cursor)
{
    FS_TRY(const Planned planned, plan(statement));
    TextRows lines;
    for (const sql::BatchQuery::Source& source : planned.query->sources())
        if (!source.table.name.empty())
            lines.push_back({(planned.keys || source.keys ? "Key lookup in " : "Scan of ")
                             + source.table.name});
    for (const sql::Stage& stage : planned.query->plan().stages)
        if (!std::holds_alternative<sql::PassOperator>(stage.operation))
            lines.push_back({"Stage " + stage.name + ": " + stage.summary});
    const sql::Fields columns = {{"QUERY PLAN", {sql::TypeKind::kText}}};
    return cursor.setRows(columns, pagesOfTexts(columns, lines));
}

Status Selects::subscribe(const Tokens& statement, Cursor& cursor, bool withRows)
{
    const Tokens words = rewriteForCatalog(statement, *views_, context_.settings);
    const std::size_t name = tokenAt(words, 1).is("to") ? 2 : 1;
    const sql::Output* const view = tableNamed(*views_, tokenAt(words, name).text);
    if (view == nullptr || words.size() != name + 2)
        return sql::planner::invalidAt(
            tokenAt(words, name).at,
            "this is not the name of a materialized view: write SUBSCRIBE and a name from \\dv");
    FS_TRY(ViewChanges changes,
           withRows ? context_.store.subscribe(*view, context_.lagBytesMax, context_.mayContinue)
                    : ViewChanges());
    cursor.setChanges(view->columns, std::move(changes));
    return {};
}

}  // namespace foreshard::pg
