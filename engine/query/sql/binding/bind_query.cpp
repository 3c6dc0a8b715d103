#include "engine/query/sql/binding/bind_query.h"

#include "engine/query/pipeline/operators/aggregation/aggregate_calls.h"
#include "engine/query/pipeline/scalar/functions.h"
#include "engine/query/sql/binding/recursion.h"
#include "engine/query/sql/functions/postgres_rules.h"
#include "engine/query/sql/functions/query_calls.h"
#include "engine/query/sql/functions/row_functions.h"

#include <algorithm>

namespace foreshard::sql::planner {
namespace {

// An item of the select list.
struct Target {
    std::string name;
    Scalar value;
    TextPosition at;
};

// Empty if the expression suggests none.
std::string impliedName(const Syntax& node, const Relation& rows)
{
    if (node.type == "TypeCast") return impliedName(node["arg"], rows);
    if (node.type == "GroupingFunc") return "grouping";
    if (node.type == "A_Indirection" && isRowFunction(calledName(node["arg"])))
        return node["indirection"].items.back().text;
    if (node["subLinkType"].text == "EXISTS_SUBLINK") return "exists";
    if (node["subLinkType"].text == "ARRAY_SUBLINK") return "array";
    if (node["subLinkType"].text == "EXPR_SUBLINK" && node["subselect"].has("targetList")) {
        const Syntax& target = node["subselect"]["targetList"].items[0];
        return target.has("name") ? target["name"].text : impliedName(target["val"], rows);
    }
    if (node.type != "ColumnRef") return calledName(node);
    const std::string& name = node["fields"].items.back().text;
    if (node.dialect == SqlDialect::kPostgres) return name;
    for (const NamedColumn& column : rows.columns)
        if (sameName(column.name, name)) return column.name;
    return name;
}

class SelectBinder {
public:
    SelectBinder(const Syntax& select, Catalog& catalog)
        : select_(select),
          catalog_(catalog),
          graph_(catalog.graph),
          calls_(catalog, rows_, select["windowClause"])
    {
    }

    Result<Relation> bind(bool isTest)
    {
        FS_TRY_STATUS(bindInput());
        FS_TRY_STATUS(bindTargetsAndGroups());
        if (targets_.empty() && !isTest)
            return invalidAt(select_.at, "SELECT has no columns: list them, or write * and FROM");
        for (const Syntax& key : select_["sortClause"].items) {
            FS_TRY(Scalar value, bindReference(key["node"], true));
            order_.push_back(orderOf(std::move(value), key));
        }
        FS_TRY(Scalars firstOf, bindDistinctOn());
        if (catalog_.isPostgres()) FS_TRY_STATUS(useJsonbOrder(firstOf));
        FS_TRY(Scalars having, bindHaving());
        for (Target& target : targets_)
            FS_TRY_STATUS(calls_.regroup(target.value, target.at));
        for (BoundOrder& key : order_)
            FS_TRY_STATUS(calls_.regroup(key.value, select_["sortClause"].at));
        for (Scalar& key : firstOf)
            FS_TRY_STATUS(calls_.regroup(key, select_.at));
        FS_TRY(node_, calls_.build(std::move(having), select_.at));

        const bool distinct = select_.has("distinctClause")
                              || (select_["op"].text == "SETOP_UNION" && !select_.has("all"));
        if (!firstOf.empty())
            FS_TRY_STATUS(keepRanks({firstOf, order_}, "row_number", 0, 1));
        else if (distinct && (!isTest || hasLimit()))
            FS_TRY_STATUS(removeDuplicates());
        FS_TRY_STATUS(applyLimit());
        FS_TRY(Relation rows, result());
        if (!order_.empty() && !hasLimit() && firstOf.empty())
            rows.order.withoutLimit = select_["sortClause"].at;
        return rows;
    }

private:
    Status bindInput()
    {
        if (select_.has("larg") || select_.has("valuesLists")) {
            FS_TRY(rows_, select_.has("larg") ? bindSetOperation(select_, catalog_)
                                              : bindValues(select_["valuesLists"], catalog_));
            return addStar("", select_.at);
        }
        FS_TRY(rows_, select_.has("fromClause") ? bindFrom(select_["fromClause"], catalog_)
                                                : Relation{graph_.unit(select_.at)});
        if (!select_.has("whereClause")) return {};
        return bindWhere(select_["whereClause"], rows_, catalog_);
    }

    // The result is ordered by its own columns, so these get the sort keys' types too.
    Status useJsonbOrder(Scalars& firstOf)
    {
        for (BoundOrder& key : order_) {
            FS_TRY(const Scalar ordered, postgresSortKey(key.value));
            if (ordered == key.value) continue;
            for (Target& target : targets_)
                if (target.value == key.value) target.value = ordered;
            std::ranges::replace(firstOf, key.value, ordered);
            key.value = ordered;
        }
        return {};
    }

    Status bindTargetsAndGroups()
    {
        std::map<const Syntax*, ColumnSet> windows;
        for (const Syntax& key : select_["groupClause"].items) {
            if (!isWindowCall(calledName(key))) continue;
            FS_TRY(windows[&key], calls_.addWindow(key));
        }
        for (const Syntax& target : select_["targetList"].items)
            FS_TRY_STATUS(addTarget(target));
        if (!select_.has("groupClause") && !select_.has("havingClause")) return {};
        FS_TRY(KeySets sets, bindGroupingSets(select_, [&](const Syntax& key) {
                   return windows.contains(&key) ? windows[&key] : bindGroupKey(key);
               }));
        calls_.groupBy(std::move(sets));
        return {};
    }

    Status addStar(const std::string& table, TextPosition at)
    {
        if (!table.empty() && !rows_.hasTable(table)) return rows_.missing(table, "*", at);
        for (const NamedColumn& column : rows_.columns)
            if (!column.hidden && (table.empty() ? !column.merged : sameName(column.table, table)))
                FS_TRY_STATUS(append({column.name, graph_.column(column.id), at}));
        return {};
    }

    Status append(Target target)
    {
        if (targets_.size() == kRowColumnsMax)
            return tooLargeAt(target.at, "the select list", kRowColumnsMax, "columns");
        targets_.push_back(std::move(target));
        return {};
    }

    Status addTarget(const Syntax& target)
    {
        const Syntax& node = target["val"];
        const std::vector<Syntax>& parts = node["fields"].items;
        if (!parts.empty() && parts.size() <= 2 && parts.back().type == "A_Star")
            return addStar(parts[0].text, node.at);
        FS_TRY(Scalar value, calls_.binder(true).bind(node));
        std::string name = target.has("name") ? target["name"].text : impliedName(node, rows_);
        const bool taken = std::any_of(targets_.begin(), targets_.end(), [&](const Target& other) {
            return sameName(other.name, name);
        });
        if (name.empty() || (taken && !target.has("name") && node.type != "ColumnRef"))
            name = (name.empty() ? "column" : name) + std::to_string(targets_.size() + 1);
        if (isColumn(value) && reductionOf(calledName(node))) graph_.rename(idOf(value), name);
        return append({std::move(name), std::move(value), target.at});
    }

    // An expression, or the number or name of an item of the select list.
    Result<Scalar> bindReference(const Syntax& node, bool prefersTarget)
    {
        if (node.type == "A_Const") {
            for (std::size_t i = 0; i < targets_.size(); ++i)
                if (node["ival"].text == std::to_string(i + 1)) return targets_[i].value;
            return invalidAt(node.at,
                             "this constant is not a position in the select list: write 1 to "
                                 + std::to_string(targets_.size())
                                 + ", or a name without single quotes");
        }
        const Target* found = nullptr;
        const std::vector<Syntax>& parts = node["fields"].items;
        for (const Target& target : targets_) {
            if (parts.size() != 1 || !sameName(target.name, parts[0].text)) continue;
            if (found != nullptr && found->value != target.value)
                return invalidAt(node.at,
                                 "column '" + target.name + "' is ambiguous: rename one with AS");
            found = &target;
        }
        // The name of a column comes before that of a table.
        if (found != nullptr && rows_.hasTable(found->name)
            && !rows_.placeOf({.text = found->name}, {}).ok())
            return found->value;
        Result<Scalar> value = calls_.binder(true).bind(node);
        if (found != nullptr && (prefersTarget || !value.ok())) return found->value;
        return value;
    }

    Result<ColumnSet> bindGroupKey(const Syntax& key)
    {
        FS_TRY(const Scalar value, bindReference(key, false));
        if (rows_.arrival && usesAny(value, {*rows_.arrival})) groupsByArrival_ = true;
        const auto target = std::ranges::find(targets_, value, &Target::value);
        FS_TRY(
            const ColumnId id,
            calls_.addKey(value, target == targets_.end() ? graph_.describe(value) : target->name,
                          key.at));
        // A constant is NULL outside its grouping sets, but equal constants are not.
        for (std::size_t i = 0; isLiteral(value) && i < targets_.size(); ++i)
            if (key["ival"].text == std::to_string(i + 1)
                || (key.has("fields") && sameName(key["fields"].items[0].text, targets_[i].name)))
                targets_[i].value = graph_.column(id);
        return ColumnSet{id};
    }

    Result<Scalars> bindDistinctOn()
    {
        Scalars keys;
        for (const Syntax& key : select_["distinctClause"].items) {
            if (key.type.empty()) continue;
            FS_TRY(keys.emplace_back(), bindReference(key, true));
        }
        return keys;
    }

    Result<Scalars> bindHaving()
    {
        Scalars conjuncts;
        if (!select_.has("havingClause")) return conjuncts;
        const Syntax& having = select_["havingClause"];
        ExpressionBinder binder = calls_.binder(false);
        if (!groupsByArrival_) binder.useClock();
        FS_TRY(Scalar condition, binder.bindCondition(having));
        FS_TRY_STATUS(calls_.regroup(condition, having.at));
        addConjuncts(condition, conjuncts);
        return conjuncts;
    }

    Status removeDuplicates()
    {
        Relation rows{node_};
        QueryCalls distinct(catalog_, rows, select_["windowClause"]);
        ColumnSet keys;
        for (const Target& target : targets_) {
            FS_TRY(const ColumnId key, distinct.addKey(target.value, target.name, target.at));
            keys.insert(key);
        }
        distinct.groupBy({keys});
        for (Target& target : targets_)
            FS_TRY_STATUS(distinct.regroup(target.value, target.at));
        for (BoundOrder& key : order_)
            if (!distinct.regroup(key.value, select_.at).ok())
                return invalidAt(
                    select_["sortClause"].at,
                    "ORDER BY uses a value that SELECT DISTINCT drops: add it to the select list");
        FS_TRY(node_, distinct.build({}, select_.at));
        return {};
    }

    bool hasLimit() const
    {
        return select_.has("limitCount") && !select_["limitCount"].has("isnull");
    }

    Status applyLimit()
    {
        const bool skips = select_.has("limitOffset");
        const bool ties = select_["limitOption"].text == "LIMIT_OPTION_WITH_TIES";
        if (skips && (ties || !hasLimit()))
            return refusedAt(select_["limitOffset"].at, "OFFSET without LIMIT, or WITH TIES,",
                             "filter on row_number()");
        if (!hasLimit()) return {};
        Relation none;
        ExpressionBinder constants(catalog_, none);
        FS_TRY(const std::int64_t count, constants.bindCount(select_["limitCount"]));
        FS_TRY(const std::int64_t offset, skips ? constants.bindCount(select_["limitOffset"]) : 0);
        return keepRanks({{}, order_}, ties ? "rank" : "row_number", offset, offset + count);
    }

    // pushFilters() makes a top-N of this.
    Status keepRanks(Frame frame, const std::string& function, std::int64_t after,
                     std::int64_t last)
    {
        const TextPosition at = select_.at;
        const ColumnId rank = graph_.addColumn({function, {TypeKind::kBigint}});
        FS_TRY(const Scalar upper,
               callAt(at, "<=", {graph_.column(rank), literalOf(TypeKind::kBigint, last)}));
        FS_TRY(const Scalar lower,
               callAt(at, ">", {graph_.column(rank), literalOf(TypeKind::kBigint, after)}));
        node_ = graph_.add(
            OverNode{std::move(frame), {{.function = function, .result = rank, .at = at}}}, {node_},
            at);
        node_ = graph_.filter(node_, after > 0 ? Scalars{upper, lower} : Scalars{upper});
        return {};
    }

    Result<Relation> result()
    {
        Relation rows;
        Definitions values;
        for (const Target& target : targets_) {
            ColumnId id = graph_.columnFor(target.value, target.name, values);
            if (isColumn(target.value) && !node_->columns.contains(id)) {  // of an outer query
                id = graph_.addColumn({target.name, target.value.type});
                values[id] = target.value;
            }
            rows.columns.push_back({target.name, id});
        }
        for (const BoundOrder& key : order_) {
            const auto target = std::ranges::find(targets_, key.value, &Target::value);
            rows.order.isComplete = target != targets_.end();
            if (!rows.order.isComplete) break;
            rows.order.keys.push_back({static_cast<std::size_t>(target - targets_.begin()),
                                       key.descending, key.nullsFirst});
        }
        rows.node = graph_.extend(node_, std::move(values));
        FS_TRY_STATUS(graph_.checkSize(select_.at));
        return rows;
    }

    const Syntax& select_;
    Catalog& catalog_;
    Graph& graph_;
    Relation rows_;  // after FROM and WHERE
    QueryCalls calls_;
    std::vector<Target> targets_;
    std::vector<BoundOrder> order_;
    Node* node_ = nullptr;
    bool groupsByArrival_ = false;  // so now() in HAVING may repeat a key
};

}  // namespace

Result<Relation> bindCorrelated(const Relation& outer, Catalog& catalog,
                                const std::function<Result<Relation>()>& bind)
{
    catalog.outerRows.push_back(&outer);
    Result<Relation> rows = bind();
    catalog.outerRows.pop_back();
    return rows;
}

Status bindWith(const Syntax& with, Catalog& catalog)
{
    if (with.has("recursive") && !catalog.isOfClient())
        return refusedAt(with.at, "WITH RECURSIVE",
                         "write one join for each level of a job, or run it as a client's query");
    std::set<std::string> names;
    for (const Syntax& query : with["ctes"].items) {
        const std::string& name = query["ctename"].text;
        if (!names.insert(lowerCase(name)).second)
            return invalidAt(query.at, "WITH defines '" + name + "' twice: rename one");
        if (query["ctequery"].type != "SelectStmt")
            return refusedAt(query.at, "INSERT inside WITH", "make it a statement of its own");
        FS_TRY(Relation rows, with.has("recursive") && readsItself(query)
                                  ? bindRecursion(query, catalog)
                                  : bindQuery(query["ctequery"], catalog));
        FS_TRY_STATUS(rows.rename(query["aliascolnames"]));
        catalog.entries.push_back({name, std::move(rows)});
    }
    return {};
}

Result<Relation> bindQuery(const Syntax& select, Catalog& catalog, bool isTest)
{
    const std::size_t declared = catalog.entries.size();
    FS_TRY_STATUS(bindWith(select["withClause"], catalog));
    Result<Relation> rows = SelectBinder(select, catalog).bind(isTest);
    catalog.entries.resize(declared);
    return rows;
}

}  // namespace foreshard::sql::planner
