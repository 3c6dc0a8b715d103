#include "engine/query/sql/binding/bind_statement.h"

#include "engine/common/model/job/time_zone.h"
#include "engine/query/pipeline/scalar/foreign_types.h"
#include "engine/query/pipeline/scalar/functions.h"
#include "engine/query/pipeline/scalar/postgres_functions.h"
#include "engine/query/sql/binding/bind_expression.h"
#include "engine/query/sql/binding/bind_query.h"

namespace foreshard::sql::planner {
namespace {

Fields outputFields(const Relation& rows, const Graph& graph)
{
    Fields fields;
    for (const NamedColumn& column : rows.columns) {
        const DataType type = graph.field(column.id).type;
        fields.push_back(
            {column.name, type.kind == TypeKind::kNull ? DataType{TypeKind::kText} : type});
    }
    return fields;
}

Root* rootNamed(Graph& graph, const std::string& name)
{
    for (Root& root : graph.roots)
        if (sameName(root.output.name, name)) return &root;
    return nullptr;
}

// Several inserts into one table are a union.
Status addRoot(Output output, const Relation& rows, TextPosition at, Catalog& catalog)
{
    Graph& graph = catalog.graph;
    if (Root* const root = rootNamed(graph, output.name)) {
        if (output.materialized || root->output.materialized)
            return invalidAt(at, "two outputs are named '" + output.name + "': rename one");
        FS_TRY(Node* const more, catalog.convert(rows, root->columns, at));
        root->node = graph.add(UnionNode{}, {root->node, more}, at);
        return {};
    }
    output.isConsistent = catalog.isConsistent && goesToSink(output);
    ColumnList ids;
    for (const Field& field : output.columns)
        ids.push_back(graph.addColumn(field));
    FS_TRY(Node* const node, catalog.convert(rows, ids, at));
    graph.roots.push_back({std::move(output), node, std::move(ids), at, graph.ttlMs});
    return {};
}

Status addViewRoot(const std::string& name, const Relation& rows, TextPosition at, Catalog& catalog)
{
    FS_TRY_STATUS(rows.checkUniqueNames(at));
    if (rows.order.withoutLimit && !rows.order.isComplete)
        return refusedAt(*rows.order.withoutLimit, "ordering a view by a value that it lacks",
                         "add the value to the select list");
    return addRoot({.name = name,
                    .columns = outputFields(rows, catalog.graph),
                    .materialized = true,
                    .order = rows.order.keys},
                   rows, at, catalog);
}

Status bindCreate(const Syntax& statement, Catalog& catalog)
{
    const bool isTable = statement.type == "CreateStmt";
    const bool materialized = statement.has("into");
    const Syntax& name = (materialized ? statement["into"]["rel"]
                                       : statement[isTable ? "relation" : "view"])["relname"];
    const auto hasName = [&name](const CatalogEntry& one) { return sameName(one.name, name.text); };
    if (std::ranges::any_of(catalog.entries, hasName)) {
        if (statement.has("if_not_exists")) return {};
        return invalidAt(name.at, "'" + name.text + "' is declared twice: rename or remove one");
    }
    constexpr std::size_t kEntriesMax = 2000;
    if (catalog.entries.size() == kEntriesMax)
        return tooLargeAt(name.at, "the job", kEntriesMax, "tables and views");
    CatalogEntry entry{name.text};
    if (isTable) {
        FS_TRY(entry.table, TableDefinition::declare(statement, catalog));
    } else {
        FS_TRY(entry.rows, bindQuery(statement["query"], catalog));
        FS_TRY_STATUS(
            entry.rows.rename(materialized ? statement["into"]["colNames"] : statement["aliases"]));
    }
    if (materialized) FS_TRY_STATUS(addViewRoot(name.text, entry.rows, name.at, catalog));
    catalog.entries.push_back(std::move(entry));
    return {};
}

// The query's columns in the order of the table's, with NULL for those that INSERT does not list.
Result<Relation> arrangeColumns(const Syntax& insert, const Relation& rows,
                                const SourceTable& table, Graph& graph)
{
    const TextPosition at = insert["relation"].at;
    const std::vector<Syntax>& listed = insert["cols"].items;
    const std::size_t count = listed.empty() ? table.columns.size() : listed.size();
    if (rows.columns.size() != count)
        return invalidAt(at, "the query has " + std::to_string(rows.columns.size())
                                 + " columns, but INSERT fills " + std::to_string(count)
                                 + ": select one for each");
    Relation arranged;
    Definitions nulls;
    for (const Field& field : table.columns)
        arranged.columns.push_back(
            {field.name, graph.columnFor({.type = field.type}, field.name, nulls)});
    for (std::size_t i = 0; i < count; ++i) {
        FS_TRY(const std::size_t place,
               listed.empty() ? i : arranged.placeOf(listed[i]["name"], table.name));
        const Field& field = table.columns[place];
        const DataType type = graph.field(rows.columns[i].id).type;
        if (!commonType(type, field.type))
            return invalidAt(at, "column '" + field.name + "' is " + nameOf(field.type.kind)
                                     + ", but the query gives " + nameOf(type.kind)
                                     + ": add a CAST");
        if (nulls.erase(arranged.columns[place].id) == 0)
            return invalidAt(at, "INSERT lists '" + field.name + "' twice: remove one");
        arranged.columns[place].id = rows.columns[i].id;
    }
    FS_TRY_STATUS(arranged.checkUniqueNames(at, true));
    arranged.node = graph.extend(rows.node, std::move(nulls));
    return arranged;
}

Status bindInsert(const Syntax& insert, Catalog& catalog)
{
    const Syntax& name = insert["relation"]["relname"];
    FS_TRY(const CatalogEntry* const entry, catalog.find(name.text, name.at));
    if (!entry->table)
        return invalidAt(name.at, "'" + name.text + "' is a view: insert into a table");
    if (!insert.has("selectStmt")) return refusedAt(name.at, "DEFAULT VALUES", "insert a SELECT");
    const std::size_t declared = catalog.entries.size();
    FS_TRY_STATUS(bindWith(insert["withClause"], catalog));
    FS_TRY(const Relation rows, bindQuery(insert["selectStmt"], catalog));
    catalog.entries.resize(declared);
    if (rows.order.withoutLimit)
        return refusedAt(*rows.order.withoutLimit, "ORDER BY without LIMIT in INSERT",
                         "a sink gets rows as they change; add LIMIT or remove ORDER BY");
    const Root* const earlier = rootNamed(catalog.graph, name.text);
    FS_TRY(SourceTable table,
           entry->table->open(
               TableUse::kSink, catalog.options,
               earlier != nullptr ? earlier->output.columns : outputFields(rows, catalog.graph)));
    FS_TRY(const Relation arranged, arrangeColumns(insert, rows, table, catalog.graph));
    // A sink gets both kinds of interval as text, so the months are kept.
    for (std::size_t i = 0; i < table.columns.size(); ++i)
        if (const DataType given = catalog.graph.field(arranged.columns[i].id).type;
            hasMonths(given) && table.columns[i].type.kind == TypeKind::kInterval)
            table.columns[i].type = given;
    return addRoot({.name = table.name,
                    .columns = table.columns,
                    .primaryKey = table.primaryKey,
                    .options = table.options},
                   arranged, name.at, catalog);
}

// PostgreSQL counts plain hours eastwards, and other offsets westwards.
bool isPosixOffset(const std::string& zone)
{
    return withOppositeOffset(zone) != zone && zone.find_first_of(":T") != std::string::npos;
}

Status bindZone(const std::string& setting, const Syntax& value, Catalog& catalog)
{
    const std::string& zone = value["sval"].text;
    FS_TRY_STATUS(located(value.at, TimeZone::named(zone).during(setting)));
    const bool isPosix = isPosixOffset(zone) && setting != "table.local-time-zone";
    catalog.timeZone = isPosix && catalog.isPostgres() ? withOppositeOffset(zone) : zone;
    return {};
}

Status bindDialect(const Syntax& value, Catalog& catalog)
{
    const std::string name = lowerCase(value["sval"].text);
    // Stored jobs may call Flink's dialect 'default'.
    if (name != "postgresql" && name != "flink" && name != "default")
        return invalidAt(value.at, "this dialect is unknown: use 'postgresql' or 'flink'");
    if (!catalog.entries.empty() || !catalog.functions.empty() || !catalog.graph.roots.empty())
        return invalidAt(value.at,
                         "the dialect applies to the whole job: move SET dialect before "
                         "the first CREATE or SELECT");
    if (isPosixOffset(catalog.timeZone))
        return invalidAt(value.at, "the dialect decides the sign of the time zone: set it first");
    catalog.dialect = name == "postgresql" ? SqlDialect::kPostgres : SqlDialect::kFlink;
    return {};
}

Status bindOnError(const Syntax& value, Catalog& catalog)
{
    const std::string choice = lowerCase(value["sval"].text);
    if (choice != "fail" && choice != "skip")
        return invalidAt(value.at, "this value of on_error is unknown: use 'fail' or 'skip'");
    if (!catalog.graph.roots.empty())
        return invalidAt(value.at,
                         "on_error applies to the whole job: move SET on_error before the first "
                         "query");
    catalog.onError = choice == "fail" ? OnError::kFail : OnError::kSkip;
    return {};
}

Status bindPlanChoice(const Syntax& value, Catalog& catalog)
{
    const std::string choice = lowerCase(value["sval"].text);
    catalog.isOptimized = choice == "optimized";
    if (catalog.isOptimized || choice == "written") return {};
    return invalidAt(value.at, "this plan is unknown: use 'optimized' or 'written'");
}

Status bindSetting(const Syntax& setting, Catalog& catalog)
{
    const std::vector<Syntax>& values = setting["args"].items;
    const std::string name = lowerCase(setting["name"].text);
    if (name == "dialect" && values.size() == 1) return bindDialect(values[0], catalog);
    if (name == "on_error" && values.size() == 1) return bindOnError(values[0], catalog);
    if (name == "plan" && values.size() == 1) return bindPlanChoice(values[0], catalog);
    const bool setsZone =
        name == "time_zone" || name == "timezone" || name == "table.local-time-zone";
    const bool setsTtl = name == "state_ttl" || name == "table.exec.state.ttl";
    if ((!setsZone && !setsTtl && name != "join_ttl" && name != "consistency")
        || values.size() != 1)
        return refusedAt(setting.at, "the setting '" + setting["name"].text + "'",
                         "set dialect, on_error, consistency, plan, time_zone, state_ttl or "
                         "join_ttl to one value");
    if (name == "consistency") {
        const std::string level = lowerCase(values[0]["sval"].text);
        catalog.isConsistent = level == "prefix";
        if (catalog.isConsistent || level == "eventual") return {};
        return invalidAt(values[0].at, "this consistency is unknown: use 'prefix' or 'eventual'");
    }
    if (setsZone) return bindZone(name, values[0], catalog);
    Relation none;
    std::int64_t& ms = setsTtl ? catalog.graph.ttlMs : catalog.joinTtlMs;
    FS_TRY(ms, ExpressionBinder(catalog, none).bindSpan(values[0]));
    if (ms >= 0) return {};
    return invalidAt(values[0].at, name + " is negative: use '0' to keep all rows");
}

}  // namespace

Status bindStatement(const Syntax& statement, Catalog& catalog)
{
    if (statement.type == "InsertStmt") return bindInsert(statement, catalog);
    if (statement.type == "VariableSetStmt") return bindSetting(statement, catalog);
    if (statement.type == "CreateFunctionStmt") return SqlFunction::declare(statement, catalog);
    if (statement.type != "SelectStmt") return bindCreate(statement, catalog);
    FS_TRY(const Relation rows, bindQuery(statement, catalog));
    std::string name = "result";
    for (int number = 2; rootNamed(catalog.graph, name) != nullptr; ++number)
        name = "result_" + std::to_string(number);
    return addViewRoot(name, rows, statement.at, catalog);
}

}  // namespace foreshard::sql::planner
