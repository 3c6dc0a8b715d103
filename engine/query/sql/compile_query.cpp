#include "engine/query/sql/compile_query.h"

#include "engine/query/sql/binding/bind_expression.h"
#include "engine/query/sql/binding/bind_query.h"
#include "engine/query/sql/binding/bind_statement.h"
#include "engine/query/sql/binding/parameter_types.h"
#include "engine/query/sql/binding/recursion.h"
#include "engine/query/sql/functions/array_query.h"
#include "engine/query/sql/functions/foreign_comparisons.h"
#include "engine/query/sql/planning/follow_clock.h"

#include <algorithm>

namespace foreshard::sql {
namespace planner {
namespace {

Relation scanOfTable(const Output& table, Catalog& catalog)
{
    Relation rows{.order = {table.order}};
    for (const Field& field : table.columns)
        rows.columns.push_back({field.name, catalog.graph.addColumn(field), table.name});
    // buildStages() tells sources apart by their positions.
    const TextPosition at{1, catalog.entries.size() + 1};
    rows.node = catalog.graph.add(ScanNode{{table.name, {}, table.columns}, rows.ids()}, {}, at);
    return rows;
}

Result<Relation> bindOnlyInput(const Syntax& select, const Syntax& input, Catalog& catalog)
{
    FS_TRY_STATUS(bindWith(select["withClause"], catalog));
    if (input.has("subquery")) return bindQuery(input["subquery"], catalog);
    FS_TRY(const CatalogEntry* const entry, catalog.find(input["relname"].text, input.at));
    return entry->rows;
}

// As in PostgreSQL, a plain selection keeps the order of its view or subquery. Tools rely on that
// when they wrap a query to limit it.
void inheritOrder(Syntax& select, Catalog& catalog)
{
    if (select.has("sortClause") || select["fromClause"].items.size() != 1) return;
    const Syntax& input = select["fromClause"].items[0];
    const std::size_t declared = catalog.entries.size();
    const Result<Relation> rows = bindOnlyInput(select, input, catalog);
    catalog.entries.resize(declared);
    if (!rows.ok() || rows->order.keys.empty()) return;
    const Syntax& table = input.has("alias") ? input["alias"]["aliasname"] : input["relname"];
    Syntax sorted = select;
    Syntax& keys = sorted.items.emplace_back(Syntax{.field = "sortClause"});
    for (const SortKey& key : rows->order.keys) {
        Syntax path{.field = "fields"};
        if (!table.text.starts_with('$')) path.items.push_back({.text = table.text});
        path.items.push_back({.text = rows->columns[key.column].name});
        keys.items.emplace_back().items = {
            {"ColumnRef", "node", "", input.at, {path}},
            {"", "sortby_dir", key.descending ? "SORTBY_DESC" : "SORTBY_ASC"},
            {"", "sortby_nulls", key.nullsFirst ? "SORTBY_NULLS_FIRST" : "SORTBY_NULLS_LAST"}};
    }
    // An aggregate has lost the sort keys.
    if (bindQuery(sorted, catalog).ok()) select = std::move(sorted);
}

// Only a LIMIT after ORDER BY remains, because a top-N needs less memory than a sort.
Status takeLimits(Syntax& select, Catalog& catalog, QueryPlan& query)
{
    const bool isLimited = select.has("limitCount") && !select["limitCount"].has("isnull");
    if (isLimited && select.has("sortClause")) return {};
    Relation none;
    ExpressionBinder constants(catalog, none);
    FS_TRY(query.limit, isLimited ? constants.bindCount(select["limitCount"]) : query.limit);
    if (select.has("limitOffset")) {
        FS_TRY(query.offset, constants.bindCount(select["limitOffset"]));
    }
    std::erase_if(select.items, [](const Syntax& part) { return part.field.starts_with("limit"); });
    return {};
}

Status addResult(const Relation& rows, TextPosition at, Catalog& catalog)
{
    Root root{{.name = "result", .columns = {}, .order = rows.order.keys}, nullptr, {}, at};
    for (const NamedColumn& column : rows.columns) {
        DataType type = catalog.graph.field(column.id).type;
        if (type.kind == TypeKind::kNull) type = {TypeKind::kText};
        root.output.columns.push_back({column.name, type});
        root.columns.push_back(catalog.graph.addColumn({column.name, type}));
    }
    FS_TRY(root.node, catalog.convert(rows, root.columns, at));
    catalog.graph.roots.push_back(std::move(root));
    return {};
}

// Plans the graph's only root. The passes change the nodes, so with recursions they get a copy.
Result<Plan> planRoot(Catalog& catalog, QueryPlan& query)
{
    const TextPosition at = catalog.graph.roots[0].at;
    const auto isScan = [](const Node* node) {
        return std::holds_alternative<ScanNode>(node->operation);
    };
    // A plan needs a source, even for constants.
    if (std::ranges::none_of(catalog.graph.sorted(), isScan)) {
        const Output empty{"$empty", {{"unused", {TypeKind::kBoolean}}}};
        FS_TRY_STATUS(addResult(scanOfTable(empty, catalog), at, catalog));
    }
    Graph copy = catalog.recursions->empty() ? Graph() : catalog.graph.copy();
    Graph& graph = catalog.recursions->empty() ? catalog.graph : copy;
    FS_TRY(const std::vector<DataType> enums, compareForeignTypes(graph));
    query.orderedEnums.insert(query.orderedEnums.end(), enums.begin(), enums.end());
    FS_TRY_STATUS(followClock(graph));
    pushFilters(graph);
    orderJoins(graph);
    FS_TRY(const ClockUse clocks, chooseOperators(graph));
    if (!catalog.arrivals.empty()) return refusedAt(at, "proctime() here", "use now()");
    markNeededColumns(graph, false);
    return buildStages(graph, clocks.reachMs);
}

// The binder has also recorded the recursions of its earlier attempts, which nothing reads. One
// reads only those before it.
Status planRecursions(Catalog& catalog, QueryPlan& query)
{
    constexpr std::size_t kRecursionsMax = 32;
    std::set<std::string> read;
    const auto addSources = [&read](const Plan& plan) {
        for (const SourceTable& source : plan.sources)
            read.insert(source.name);
    };
    addSources(query.plan);
    for (std::size_t i = catalog.recursions->size(); i-- > 0;) {
        const Recursion& recursion = (*catalog.recursions)[i];
        if (!read.contains(recursion.result.name)) continue;
        const TextPosition at = recursion.first.at;
        if (query.recursions.size() == kRecursionsMax)
            return tooLargeAt(at, "the query", kRecursionsMax, "recursive queries");
        RecursivePlan plans{recursion.result, recursion.previous, {}, {}, recursion.isDistinct};
        for (const auto& [root, plan] :
             {std::pair{&recursion.first, &plans.first}, {&recursion.next, &plans.next}}) {
            catalog.graph.roots = {*root};
            FS_TRY(*plan, planRoot(catalog, query));
            addSources(*plan);
        }
        read.erase(recursion.previous.name);
        const auto isRead = [&read](const Recursion& other) {
            return read.contains(other.previous.name);
        };
        if (std::ranges::any_of(*catalog.recursions, isRead))
            return refusedAt(at, "a recursive query that reads the one around it", "merge the two");
        query.recursions.insert(query.recursions.begin(), std::move(plans));
    }
    return {};
}

Result<QueryPlan> planSelect(Syntax select, Catalog& catalog)
{
    if (select.type != "SelectStmt") return refusedAt(select.at, "this statement", "use SELECT");
    QueryPlan query;
    inheritOrder(select, catalog);
    FS_TRY_STATUS(takeLimits(select, catalog, query));
    FS_TRY(const Relation rows, bindWithSortKeys(select, catalog, query.shownColumns));
    FS_TRY_STATUS(addResult(rows, select.at, catalog));
    FS_TRY(query.plan, planRoot(catalog, query));
    FS_TRY_STATUS(planRecursions(catalog, query));
    return query;
}

// The process keeps the labels of every type until it ends, so only a job may declare some.
Status checkWithoutLabels(const Syntax& node)
{
    for (const Syntax& item : node.items) {
        if (node.field == "typmods" && item.has("sval"))
            return refusedAt(item.at, "a type with labels in a query", "declare it in the job");
        FS_TRY_STATUS(checkWithoutLabels(item));
    }
    return {};
}

Status declareScope(const QueryScope& scope, Catalog& catalog)
{
    catalog.dialect = scope.dialect;
    catalog.timeZone = scope.timeZone;
    for (const Output& table : scope.tables)
        catalog.entries.push_back({table.name, scanOfTable(table, catalog)});
    for (const Syntax& declaration : scope.declarations)
        FS_TRY_STATUS(bindStatement(declaration, catalog));
    return {};
}

}  // namespace
}  // namespace planner

Result<QueryPlan> compileQuery(planner::Syntax select, const QueryScope& scope)
{
    const CompileOptions options;
    std::vector<planner::Recursion> recursions;
    planner::Catalog catalog{.options = options, .recursions = &recursions};
    FS_TRY_STATUS(planner::declareScope(scope, catalog));
    FS_TRY_STATUS(planner::checkWithoutLabels(select));
    return planner::planSelect(std::move(select), catalog);
}

Result<std::vector<DataType>> inferParameterTypes(const planner::Syntax& select,
                                                  const QueryScope& scope,
                                                  std::vector<DataType> declared)
{
    const CompileOptions options;
    std::vector<planner::Recursion> recursions;
    planner::Catalog catalog{.options = options, .recursions = &recursions};
    FS_TRY_STATUS(planner::declareScope(scope, catalog));
    FS_TRY_STATUS(planner::checkWithoutLabels(select));
    planner::ParameterTypes parameters(std::move(declared));
    catalog.parameters = &parameters;
    // The binder refuses an OFFSET without LIMIT, which takeLimits() would remove.
    parameters.suggest(select["limitOffset"], {TypeKind::kBigint});
    // A query may be valid only with the values themselves, so compileQuery() reports the errors.
    if (select.type == "SelectStmt") static_cast<void>(planner::bindQuery(select, catalog));
    return parameters.types();
}

}  // namespace foreshard::sql
