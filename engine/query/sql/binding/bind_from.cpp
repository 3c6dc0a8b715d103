// FROM: tables, subqueries, joins, lookups and functions that return rows.
#include "engine/connectors/format/nearest_name.h"
#include "engine/query/pipeline/sql_state.h"
#include "engine/query/sql/binding/bind_call.h"
#include "engine/query/sql/binding/bind_expression.h"
#include "engine/query/sql/binding/bind_query.h"
#include "engine/query/sql/binding/decorrelate.h"
#include "engine/query/sql/functions/row_functions.h"

#include <algorithm>
#include <utility>

namespace foreshard::sql::planner {
namespace {

// The call of a table function; absent for other items.
const Syntax& tableCallOf(const Syntax& item)
{
    return item.has("functions") ? item["functions"].items[0]["items"].items[0] : item["functions"];
}

Status checkTableCall(const Syntax& item)
{
    const Syntax& call = tableCallOf(item);
    if (call.has("agg_distinct"))
        return refusedAt(item.at, "DISTINCT in a table function", "remove it");
    const bool isStream = isWindowCall(calledName(call)) || calledName(call) == "$lookup";
    if (isStream && item.has("ordinality"))
        return refusedAt(item.at, "WITH ORDINALITY on windows", "use row_number()");
    if (isStream && (item.has("is_rowsfrom") || item.has("coldeflist")))
        return refusedAt(item.at, "ROWS FROM or column types on windows", "remove them");
    return {};
}

// Of a function other than those for windows and lookups.
bool callsFunction(const Syntax& item)
{
    static const std::vector<std::string> kKnownFunctions = allFunctionNames();
    const std::string name = calledName(tableCallOf(item));
    return isRowFunction(name) || std::ranges::count(kKnownFunctions, name) > 0;
}

JoinKind joinKindOf(const Syntax& join)
{
    const std::string& type = join["jointype"].text;
    if (type == "JOIN_LEFT") return JoinKind::kLeft;
    if (type == "JOIN_RIGHT") return JoinKind::kRight;
    return type == "JOIN_FULL" ? JoinKind::kFull : JoinKind::kInner;
}

Status applyAlias(Relation& rows, const Syntax& item)
{
    if (!item.has("alias")) return {};
    const std::string& alias = item["alias"]["aliasname"].text;
    std::erase_if(rows.columns, [](const NamedColumn& column) { return column.merged; });
    for (NamedColumn& column : rows.columns)
        column.table = alias.starts_with('$') ? "" : alias;
    return rows.rename(item["alias"]["colnames"]);
}

std::vector<Syntax> sharedNames(const Syntax& join, const Relation& left, const Relation& right)
{
    std::vector<Syntax> names = join["usingClause"].items;
    if (!join.has("isNatural")) return names;
    for (const NamedColumn& one : left.columns)
        for (const NamedColumn& other : right.columns)
            if (sameName(one.name, other.name) && !one.merged && !other.merged && !one.hidden
                && !other.hidden)
                names.push_back({.text = one.name});
    return names;
}

// Two relations side by side, before the node that joins them.
struct Pairing {
    Relation rows;
    Scalars conjuncts;
    Definitions merged;  // the columns of USING that must be computed
};

// The right side of a lookup or of a temporal join.
struct JoinedTable {
    CatalogEntry* entry = nullptr;           // null: the side is an ordinary stream
    std::optional<ColumnId> eventTime = {};  // of the left side
};

class FromBinder {
public:
    explicit FromBinder(Catalog& catalog) : catalog_(catalog), graph_(catalog.graph) {}

    Result<Relation> bindItem(const Syntax& item)
    {
        FS_TRY_STATUS(checkTableCall(item));
        if (callsFunction(item)) return joinElements({graph_.unit(item.at)}, item, {});
        FS_TRY(Relation rows, rowsOf(item));
        FS_TRY_STATUS(applyAlias(rows, item));
        return rows;
    }

    // `join` is empty for a comma.
    Result<Relation> bindJoin(Relation left, const Syntax& item, const Syntax& join)
    {
        FS_TRY_STATUS(graph_.checkSize(item.at));
        FS_TRY_STATUS(checkTableCall(item));
        const JoinKind kind = joinKindOf(join);
        const bool unnests = callsFunction(item) && repeatsRows(left, item, join);
        FS_TRY(const JoinedTable table, joinedTableOf(item, left));
        if ((table.entry != nullptr || (callsFunction(item) && usesColumnsOf(left, item)))
            && kind > JoinKind::kLeft)
            return refusedAt(item.at, "a RIGHT or FULL join with UNNEST or a lookup table",
                             "use JOIN or LEFT JOIN");
        if (unnests) return joinElements(std::move(left), item, join);
        if (table.eventTime) return joinVersions(left, table, item, join);
        if (table.entry != nullptr) return joinLookup(left, *table.entry, item, join);
        // In `a, UNNEST(a.x) JOIN b`, the join binds more tightly than the comma.
        if (join.type.empty() && beginsWithUnnest(item)) {
            FS_TRY(Relation first, bindJoin(std::move(left), item["larg"], join));
            return bindJoin(std::move(first), item["rarg"], item);
        }
        const auto bindRight = [&] { return bindItem(item); };
        FS_TRY(const Relation right,
               isLateral(item) ? bindCorrelated(left, catalog_, bindRight) : bindRight());
        Subqueries subqueries;
        FS_TRY(Pairing pairing, pair(left, right, join, item.at, &subqueries));
        std::array sides{left.node, right.node};
        if (kind != JoinKind::kInner)
            FS_TRY_STATUS(joinToSides(std::exchange(subqueries, {}), sides));
        Scalars last = takeConjunctsOn(subqueries, pairing.conjuncts);
        JoinNode joined;
        joined.join.kind = kind;
        joined.conjuncts = pairing.conjuncts;
        FS_TRY(Node * node,
               joinCorrelated(sides[0], sides[1], std::move(joined), catalog_, item.at));
        FS_TRY(node, joinSubqueries(node, subqueries, catalog_));
        return finish(std::move(pairing), graph_.filter(node, std::move(last)));
    }

private:
    static bool isLateral(const Syntax& item)
    {
        if (item.type != "JoinExpr") return item.has("lateral") || callsFunction(item);
        return isLateral(item["larg"]) || isLateral(item["rarg"]);
    }

    // The subqueries in the condition of an outer join must be computed before it.
    Status joinToSides(const Subqueries& subqueries, std::array<Node*, 2>& sides)
    {
        for (const Subquery& subquery : subqueries) {
            const auto uses = [&subquery](const Node* side) {
                return !outerColumnsOf(subquery.rows.node, side->columns).empty()
                       || std::ranges::any_of(subquery.operands, [side](const Scalar& operand) {
                              return usesAny(operand, side->columns);
                          });
            };
            if (uses(sides[0]) && uses(sides[1]))
                return refusedAt(subquery.at, "a subquery on both sides of an outer join",
                                 "move the condition into a LATERAL subquery");
            Node*& side = sides[uses(sides[0]) ? 0 : 1];
            FS_TRY(side, joinSubqueries(side, {subquery}, catalog_));
        }
        return {};
    }

    // Whether a name in the item may be a column or table of `rows`.
    static bool usesColumnsOf(const Relation& rows, const Syntax& item)
    {
        if (item.type != "ColumnRef")
            return std::ranges::any_of(item.items, [&rows](const Syntax& part) {
                return part.type != "SubLink" && usesColumnsOf(rows, part);
            });
        const std::string& name = item["fields"].items[0].text;
        return rows.hasTable(name)
               || std::ranges::any_of(rows.columns, [&name](const NamedColumn& one) {
                      return sameName(one.name, name);
                  });
    }

    // Whether the function is computed for each left row, without the state of a join.
    static bool repeatsRows(const Relation& left, const Syntax& item, const Syntax& join)
    {
        const JoinKind kind = joinKindOf(join);
        const bool hasCondition = join.has("usingClause") || join.has("isNatural")
                                  || (join.has("quals") && join["quals"]["boolval"].text.empty());
        if (kind != JoinKind::kInner) return kind == JoinKind::kLeft && !hasCondition;
        return !hasCondition || calledName(tableCallOf(item)) == "unnest"
               || usesColumnsOf(left, item);
    }

    static bool beginsWithUnnest(const Syntax& item)
    {
        if (item.type != "JoinExpr") return callsFunction(item);
        return !item.has("alias") && joinKindOf(item) <= JoinKind::kLeft
               && beginsWithUnnest(item["larg"]);
    }

    Result<Relation> rowsOf(const Syntax& item)
    {
        if (item.type == "RangeSubselect") return bindQuery(item["subquery"], catalog_);
        if (item.type == "RangeVar") {
            FS_TRY(CatalogEntry* const entry, catalog_.find(item["relname"].text, item.at));
            return catalog_.read(*entry, item.at);
        }
        if (item.type == "JoinExpr") {
            FS_TRY(Relation left, bindItem(item["larg"]));
            return bindJoin(std::move(left), item["rarg"], item);
        }
        const std::string name = calledName(tableCallOf(item));
        if (isWindowCall(name)) return bindWindows(tableCallOf(item), catalog_);
        if (name == "$lookup")
            return refusedAt(item.at, "FOR SYSTEM_TIME at the start of FROM",
                             "put it on the right of a JOIN");
        std::vector<std::string> known = rowFunctionNames();
        known.insert(known.begin(), {"tumble", "hop", "cumulate", "session"});
        return refusedAt(item.at, "the table function '" + name + "'",
                         "Foreshard " + nameAdvice(name, known));
    }

    Result<JoinedTable> joinedTableOf(const Syntax& item, Relation left)
    {
        if (item.type == "RangeVar") {
            FS_TRY(CatalogEntry* const entry, catalog_.find(item["relname"].text, item.at));
            return JoinedTable{entry->table && entry->table->isDatabase() ? entry : nullptr};
        }
        const std::vector<Syntax>& arguments = tableCallOf(item)["args"].items;
        if (calledName(tableCallOf(item)) != "$lookup" || arguments.size() != 2
            || !arguments[0].has("fields"))
            return JoinedTable{};
        FS_TRY(const Scalar time, ExpressionBinder(catalog_, left).bind(arguments[1]));
        FS_TRY(CatalogEntry* const entry,
               catalog_.find(arguments[0]["fields"].items[0].text, item.at));
        if (!isColumn(time))
            return refusedAt(arguments[1].at, "an expression after AS OF",
                             "name a time column, or write proctime()");
        if (!catalog_.arrivals.contains(idOf(time))) {
            if (!entry->table || !entry->table->isDatabase()) return JoinedTable{entry, idOf(time)};
            return refusedAt(arguments[1].at, "a temporal join of a database table by event time",
                             "write FOR SYSTEM_TIME AS OF proctime() to look up the current row");
        }
        if (!entry->table)
            return refusedAt(item.at, "a lookup in a view", "join it without FOR SYSTEM_TIME");
        return JoinedTable{entry};
    }

    Result<Relation> joinVersions(const Relation& left, const JoinedTable& table,
                                  const Syntax& item, const Syntax& join)
    {
        FS_TRY(Relation right, catalog_.read(*table.entry, item.at));
        JoinNode node{
            .join = {.kind = joinKindOf(join)}, .times = {table.eventTime}, .versions = Versions{}};
        if (table.entry->table) FS_TRY_STATUS(describeVersions(*table.entry, right, node));
        FS_TRY_STATUS(applyAlias(right, item));
        FS_TRY(Pairing pairing, pair(left, right, join, item.at));
        node.conjuncts = pairing.conjuncts;
        return finish(std::move(pairing),
                      graph_.add(std::move(node), {left.node, right.node}, item.at));
    }

    // `rows` are from Catalog::read().
    Status describeVersions(const CatalogEntry& entry, Relation& rows, JoinNode& join)
    {
        ScanNode& scan = *scanBelow(rows.node);
        const auto renamed = [&](ColumnId id) {
            const auto& own = entry.rows.columns;
            const auto place = std::ranges::find(own, id, &NamedColumn::id) - own.begin();
            return rows.columns.at(static_cast<std::size_t>(place)).id;
        };
        // In an insert-only table, each version has a primary key of its own.
        for (const std::size_t i : scan.table.primaryKey)
            if (!scan.isInsertOnly()) join.versions->key.insert(renamed(scan.columns[i]));
        if (!scan.time || !scan.retracts()) {
            if (scan.time) join.times[1] = renamed(*scan.time);
            return {};
        }
        if (join.versions->key.empty())
            return invalidAt(rows.node->at,
                             "the changelog " + entry.name
                                 + " has no versions without a key: add PRIMARY KEY (...)");
        scan.isVersioned = true;
        join.times[1] = renamed(*scan.time);
        join.versions->delayMs = scan.delayMs;
        const ColumnId deletedAt =
            join.versions->deletedAt.emplace(graph_.addColumn(graph_.field(*scan.deletedAt)));
        std::get<ProjectNode>(rows.node->operation).values[deletedAt] =
            graph_.column(*scan.deletedAt);
        rows.node->columns.insert(deletedAt);
        return {};
    }

    Result<Relation> joinLookup(const Relation& left, const CatalogEntry& entry, const Syntax& item,
                                const Syntax& join)
    {
        FS_TRY(const SourceTable table, entry.table->open(TableUse::kLookup, catalog_.options));
        Relation right;
        for (const Field& field : table.columns)
            right.columns.push_back({field.name, graph_.addColumn(field), table.name});
        FS_TRY_STATUS(applyAlias(right, item));
        FS_TRY(Pairing pairing, pair(left, right, join, item.at));
        LookupNode lookup{
            {table.name, table.options, {}, {}, {}, joinKindOf(join) == JoinKind::kLeft},
            right.ids(),
            pairing.conjuncts};
        return finish(std::move(pairing), graph_.add(std::move(lookup), {left.node}, item.at));
    }

    Result<RowCalls> bindCalls(Relation& left, const Syntax& item)
    {
        Subqueries subqueries;
        ExpressionBinder binder(catalog_, left, &subqueries);
        RowCalls calls;
        for (const Syntax& function : item["functions"].items) {
            const std::vector<Syntax>& parts = function["items"].items;
            const Syntax& declared =
                parts.back().type == "List" ? parts.back()["items"] : item["coldeflist"];
            FS_TRY(const RowCalls own, bindRowCalls(parts[0], declared, binder, catalog_));
            calls.insert(calls.end(), own.begin(), own.end());
        }
        FS_TRY(left.node, joinSubqueries(left.node, subqueries, catalog_));
        return calls;
    }

    Result<Relation> joinElements(Relation left, const Syntax& item, const Syntax& join)
    {
        FS_TRY(const RowCalls calls, bindCalls(left, item));
        const std::string function = calledName(tableCallOf(item));
        const bool isSingle =
            calls.size() == 1 && calls[0].columns.size() == 1 && !item.has("coldeflist");
        const bool isRenamed = isSingle && calls[0].takesAlias && item.has("alias");
        const std::string& alias = item["alias"]["aliasname"].text;
        if (isRenamed) graph_.rename(calls[0].element, alias);
        FS_TRY(const Graph::Copies copies, expandRowCalls(graph_, left.node, calls,
                                                          {joinKindOf(join) == JoinKind::kLeft,
                                                           item.has("ordinality"), item.at}));
        Definitions typed;
        Relation right;
        const auto add = [&](const std::string& name, const Scalar& value) {
            right.columns.push_back(
                {name, graph_.columnFor(value, name, typed), function == "unnest" ? "" : function});
        };
        for (const RowCall& call : calls)
            for (const RowCall::Part& part : call.columns)
                add(isRenamed ? alias : part.name, part.value);
        if (item.has("ordinality")) add("ordinality", copies.number);
        right.columns[0].isWholeRow = isSingle && !item.has("ordinality");
        FS_TRY_STATUS(applyAlias(right, item));
        // Without a table of the same name, `item.price` reads a field of the element.
        if (function == "unnest" && isSingle && !item["alias"].has("colnames")
            && calls[0].columns[0].value.type.kind == TypeKind::kJson)
            for (NamedColumn& column : right.columns)
                column.table.clear();
        FS_TRY(Pairing pairing, pair(left, right, join, item.at));
        Node* const node =
            graph_.filter(graph_.extend(copies.node, std::move(typed)), pairing.conjuncts);
        return finish(std::move(pairing), node);
    }

    Result<Pairing> pair(Relation left, Relation right, const Syntax& join, TextPosition at,
                         Subqueries* subqueries = nullptr)
    {
        if (left.columns.size() + right.columns.size() > kRowColumnsMax)
            return tooLargeAt(at, "the join", kRowColumnsMax, "columns");
        for (const NamedColumn& column : right.columns)
            if (!column.table.empty() && left.hasTable(column.table))
                return withState(
                    SqlState::kDuplicateAlias,
                    invalidAt(at, "FROM has '" + column.table + "' twice: rename one with AS"));
        Pairing pairing;
        std::vector<NamedColumn>& columns = pairing.rows.columns;
        const JoinKind kind = joinKindOf(join);
        for (Syntax& name : sharedNames(join, left, right)) {
            name.at = at;
            FS_TRY(const std::size_t i, left.placeOf(name, "the left side"));
            FS_TRY(const std::size_t j, right.placeOf(name, "the right side"));
            left.columns[i].merged = right.columns[j].merged = true;
            const Scalars both{graph_.column(left.columns[i].id),
                               graph_.column(right.columns[j].id)};
            FS_TRY(pairing.conjuncts.emplace_back(), bindCall(catalog_, at, "=", both));
            FS_TRY(const Scalar value, kind == JoinKind::kFull
                                           ? bindCall(catalog_, at, "coalesce", both)
                                           : both[kind == JoinKind::kRight ? 1 : 0]);
            columns.push_back(
                {left.columns[i].name, graph_.columnFor(value, name.text, pairing.merged)});
        }
        for (NamedColumn& column : left.columns)
            column.isOptional = column.isOptional || kind > JoinKind::kLeft;
        for (NamedColumn& column : right.columns)
            column.isOptional =
                column.isOptional || kind == JoinKind::kLeft || kind == JoinKind::kFull;
        for (const Relation* const side : {&left, &right})
            columns.insert(columns.end(), side->columns.begin(), side->columns.end());
        if (!join.has("quals")) return pairing;
        FS_TRY(const Scalar condition,
               ExpressionBinder(catalog_, pairing.rows, subqueries).bindCondition(join["quals"]));
        addConjuncts(condition, pairing.conjuncts);
        addImpliedEqualities(pairing.conjuncts);
        return pairing;
    }

    Relation finish(Pairing pairing, Node* node)
    {
        return {graph_.extend(node, std::move(pairing.merged)), std::move(pairing.rows.columns)};
    }

    Catalog& catalog_;
    Graph& graph_;
};

}  // namespace

Result<Relation> bindFrom(const Syntax& items, Catalog& catalog)
{
    FromBinder binder(catalog);
    FS_TRY(Relation rows, binder.bindItem(items.items[0]));
    for (std::size_t i = 1; i < items.items.size(); ++i) {
        FS_TRY(rows, binder.bindJoin(rows, items.items[i], {}));
    }
    return rows;
}

}  // namespace foreshard::sql::planner
