#include "engine/query/sql/bind_query.h"

#include "engine/query/pipeline/operators/aggregate_calls.h"
#include "engine/query/pipeline/scalar/functions.h"
#include "engine/query/sql/query_calls.h"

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
    if (node.type != "ColumnRef") return calledName(node);
    const std::string& name = node["fields"].items.back().text;
    for (const NamedColumn& column : rows.columns)
        if (sameName(column.name, name)) return column.name;
    return name;
}

Result<Relation> bindUnion(const Syntax& select, Catalog& catalog)
{
    FS_TRY(const Relation left, bindQuery(select["larg"], catalog));
    FS_TRY(const Relation right, bindQuery(select["rarg"], catalog));
    if (left.columns.size() != right.columns.size())
        return invalidAt(select.at, "the queries of UNION have "
                                        + std::to_string(left.columns.size()) + " and "
                                        + std::to_string(right.columns.size())
                                        + " columns: select the same number");
    Graph& graph = catalog.graph;
    Relation rows;
    for (const NamedColumn& column : left.columns) {
        const DataType first = graph.field(column.id).type;
        const DataType second = graph.field(right.columns[rows.columns.size()].id).type;
        const auto type = commonType(first, second);
        if (!type)
            return invalidAt(select.at, "column '" + column.name + "' of UNION is both "
                                            + nameOf(first.kind) + " and " + nameOf(second.kind)
                                            + ": add a CAST");
        rows.columns.push_back({column.name, graph.addColumn({column.name, *type})});
    }
    FS_TRY(Node* const first, catalog.convert(left, rows.ids(), select.at));
    FS_TRY(Node* const second, catalog.convert(right, rows.ids(), select.at));
    rows.node = graph.add(UnionNode{}, {first, second}, select.at);
    return rows;
}

class SelectBinder {
public:
    SelectBinder(const Syntax& select, Catalog& catalog, Correlation* correlation)
        : select_(select),
          catalog_(catalog),
          graph_(catalog.graph),
          correlation_(correlation),
          calls_(catalog, rows_, correlation == nullptr ? nullptr : &correlation->outer,
                 select["windowClause"])
    {
    }

    Result<Relation> bind()
    {
        FS_TRY_STATUS(bindInput());
        for (const Syntax& target : select_["targetList"].items)
            FS_TRY_STATUS(addTarget(target));
        for (const Syntax& key : select_["groupClause"].items)
            FS_TRY_STATUS(addGroupKey(key));
        for (const Syntax& key : select_["sortClause"].items) {
            FS_TRY(Scalar value, bindReference(key["node"], true));
            order_.push_back(orderOf(std::move(value), key));
        }
        FS_TRY(Scalars firstOf, bindDistinctOn());
        FS_TRY(Scalars having, bindHaving());
        for (Target& target : targets_)
            FS_TRY_STATUS(calls_.regroup(target.value, target.at));
        for (BoundOrder& key : order_)
            FS_TRY_STATUS(calls_.regroup(key.value, select_["sortClause"].at));
        for (Scalar& key : firstOf)
            FS_TRY_STATUS(calls_.regroup(key, select_.at));
        FS_TRY(node_, calls_.build(std::move(having), select_.at));

        const bool correlated = correlation_ != nullptr && !correlation_->conjuncts.empty();
        if (correlated
            && (calls_.isGrouped() || calls_.hasOver() || hasLimit() || !firstOf.empty()))
            return refusedAt(select_.at,
                             "a correlated subquery with an aggregate, OVER, DISTINCT ON or LIMIT",
                             "group in a subquery of FROM and join it");
        // Duplicates make no difference to IN and EXISTS.
        const bool distinct =
            select_.has("distinctClause") || (select_.has("larg") && !select_.has("all"));
        if (!firstOf.empty())
            FS_TRY_STATUS(keepRanks({firstOf, order_}, "row_number", 0, 1));
        else if (distinct && (correlation_ == nullptr || hasLimit()))
            FS_TRY_STATUS(removeDuplicates());
        if (!order_.empty() && !hasLimit() && firstOf.empty())
            return refusedAt(select_["sortClause"].at, "ORDER BY without LIMIT",
                             "a stream has no last row; add LIMIT or remove ORDER BY");
        FS_TRY_STATUS(applyLimit());
        return result();
    }

private:
    Status bindInput()
    {
        if (select_.has("larg")) {
            FS_TRY(rows_, bindUnion(select_, catalog_));
            return addStar("", select_.at);
        }
        if (!select_.has("targetList"))
            return invalidAt(select_.at, "SELECT has no columns: list them, or write *");
        if (!select_.has("fromClause"))
            return refusedAt(select_.at, "SELECT without FROM", "read from a table");
        FS_TRY(rows_, bindFrom(select_["fromClause"], catalog_));
        if (!select_.has("whereClause")) return {};
        return bindWhere(select_["whereClause"], rows_, catalog_, correlation_);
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
        Result<Scalar> value = calls_.binder(true).bind(node);
        if (found != nullptr && (prefersTarget || !value.ok())) return found->value;
        return value;
    }

    Status addGroupKey(const Syntax& key)
    {
        if (key.type == "RowExpr" && key.has("args")) {
            for (const Syntax& part : key["args"].items)
                FS_TRY_STATUS(addGroupKey(part));
            return {};
        }
        FS_TRY(const Scalar value, bindReference(key, false));
        for (const Target& target : targets_)
            if (target.value == value) return calls_.addKey(value, target.name, key.at);
        return calls_.addKey(value, graph_.describe(value), key.at);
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
        FS_TRY(Scalar condition, calls_.binder(false).bindCondition(having));
        if (!calls_.isGrouped())
            return refusedAt(having.at, "HAVING without GROUP BY or an aggregate", "use WHERE");
        FS_TRY_STATUS(calls_.regroup(condition, having.at));
        addConjuncts(condition, conjuncts);
        return conjuncts;
    }

    Status removeDuplicates()
    {
        Relation rows{node_};
        QueryCalls distinct(catalog_, rows, nullptr, select_["windowClause"]);
        for (const Target& target : targets_)
            FS_TRY_STATUS(distinct.addKey(target.value, target.name, target.at));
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
        for (const Target& target : targets_)
            rows.columns.push_back(
                {target.name, graph_.columnFor(target.value, target.name, values)});
        rows.node = graph_.extend(node_, std::move(values));
        FS_TRY_STATUS(graph_.checkSize(select_.at));
        return rows;
    }

    const Syntax& select_;
    Catalog& catalog_;
    Graph& graph_;
    Correlation* correlation_;
    Relation rows_;  // after FROM and WHERE
    QueryCalls calls_;
    std::vector<Target> targets_;
    std::vector<BoundOrder> order_;
    Node* node_ = nullptr;
};

}  // namespace

Status bindWith(const Syntax& with, Catalog& catalog)
{
    std::set<std::string> names;
    for (const Syntax& query : with["ctes"].items) {
        const std::string& name = query["ctename"].text;
        if (!names.insert(lowerCase(name)).second)
            return invalidAt(query.at, "WITH defines '" + name + "' twice: rename one");
        if (query["ctequery"].type != "SelectStmt")
            return refusedAt(query.at, "INSERT inside WITH", "make it a statement of its own");
        FS_TRY(Relation rows, bindQuery(query["ctequery"], catalog));
        FS_TRY_STATUS(rows.rename(query["aliascolnames"]));
        catalog.entries.push_back({name, std::move(rows)});
    }
    return {};
}

Result<Relation> bindQuery(const Syntax& select, Catalog& catalog, Correlation* correlation)
{
    const std::size_t declared = catalog.entries.size();
    FS_TRY_STATUS(bindWith(select["withClause"], catalog));
    Result<Relation> rows = SelectBinder(select, catalog, correlation).bind();
    catalog.entries.resize(declared);
    return rows;
}

}  // namespace foreshard::sql::planner
