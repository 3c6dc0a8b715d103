#include "engine/query/sql/binding/recursion.h"

#include "engine/query/pipeline/scalar/result_types.h"
#include "engine/query/pipeline/scalar/value_text.h"
#include "engine/query/sql/binding/bind_query.h"
#include "engine/query/sql/binding/decorrelate.h"

#include <algorithm>

namespace foreshard::sql::planner {
namespace {

std::size_t readsOf(const Syntax& node, const std::string& table)
{
    for (const Syntax& inner : node["withClause"]["ctes"].items)
        if (sameName(inner["ctename"].text, table)) return 0;
    std::size_t count = node.type == "RangeVar" && sameName(node["relname"].text, table) ? 1 : 0;
    for (const Syntax& item : node.items)
        count += readsOf(item, table);
    return count;
}

Status checkRecursiveForm(const Syntax& query)
{
    const Syntax& select = query["ctequery"];
    const std::string& name = query["ctename"].text;
    if (select["op"].text != "SETOP_UNION" || readsOf(select["larg"], name) > 0
        || readsOf(select["rarg"], name) != 1)
        return invalidAt(query.at, "the recursive query '" + name
                                       + "' has the wrong form: write first UNION [ALL] next, "
                                         "where only next reads it, once");
    for (const char* clause : {"sortClause", "limitCount", "limitOffset"})
        if (select.has(clause))
            return refusedAt(select[clause].at, "ORDER BY, LIMIT or OFFSET on a recursive query",
                             "move it to the query that reads the result");
    return {};
}

// Later rounds must not be rounded to the places of the first one.
std::optional<DataType> widenedForRounds(DataType known, DataType added)
{
    std::optional<DataType> type = commonType(known, added);
    if (!type) return type;
    if (type->isExact() && type->scale != known.scale && known.kind != TypeKind::kNull)
        return preciseType(TypeKind::kNumeric);
    type->digits = 0;
    return type;
}

class RecursionBinder {
public:
    RecursionBinder(const Syntax& query, Catalog& catalog)
        : query_(query), select_(query["ctequery"]), name_(query["ctename"].text), catalog_(catalog)
    {
    }

    Result<Relation> bind()
    {
        FS_TRY_STATUS(bindWith(select_["withClause"], catalog_));
        FS_TRY(first_, bindQuery(select_["larg"], catalog_));
        FS_TRY_STATUS(first_.rename(query_["aliascolnames"]));
        for (const ColumnId id : first_.ids()) {
            columns_.push_back(
                {"c" + std::to_string(columns_.size()), catalog_.graph.field(id).type});
            columns_.back().type.digits = 0;
        }
        Recursion recursion{newTable(), newTable(), {}, {}, !select_.has("all")};
        FS_TRY(const Relation next, bindNext(recursion.previous));
        recursion.result.columns = columns_;
        FS_TRY(recursion.first, rootOf(first_));
        FS_TRY(recursion.next, rootOf(next));
        return scanOf(catalog_.recursions->emplace_back(std::move(recursion)).result);
    }

private:
    // No other column has the new one's number, so it makes a unique name.
    Output newTable() { return {"$recursion " + std::to_string(catalog_.graph.addColumn({})), {}}; }

    Relation scanOf(const Output& table)
    {
        Relation rows;
        for (std::size_t i = 0; i < columns_.size(); ++i)
            rows.columns.push_back({first_.columns[i].name, catalog_.graph.addColumn(columns_[i])});
        // buildStages() tells sources apart by their positions.
        const TextPosition at{2, rows.columns[0].id};
        rows.node = catalog_.graph.add(ScanNode{{table.name, {}, columns_}, rows.ids()}, {}, at);
        return rows;
    }

    // Binds the second query until its types are those that it reads.
    Result<Relation> bindNext(Output& previous)
    {
        constexpr int kAttemptsMax = 5;
        for (int attempt = 0; attempt < kAttemptsMax; ++attempt) {
            previous.columns = columns_;
            catalog_.entries.push_back({name_, scanOf(previous)});
            FS_TRY(Relation next, bindQuery(select_["rarg"], catalog_));
            catalog_.entries.pop_back();
            FS_TRY(const bool hasChanged, widenColumns(next));
            if (!hasChanged) return next;
            // Each attempt would double the work of the recursions around it.
            FS_TRY_STATUS(catalog_.graph.checkSize(query_.at));
        }
        return invalidAt(query_.at,
                         "the types of '" + name_ + "' change in each round: cast its columns");
    }

    Result<bool> widenColumns(const Relation& next)
    {
        if (next.columns.size() != columns_.size())
            return invalidAt(select_.at, "the queries of UNION have "
                                             + std::to_string(columns_.size()) + " and "
                                             + std::to_string(next.columns.size())
                                             + " columns: select the same number");
        bool hasChanged = false;
        for (std::size_t i = 0; i < columns_.size(); ++i) {
            DataType& known = columns_[i].type;
            const DataType added = catalog_.graph.field(next.columns[i].id).type;
            std::optional<DataType> type = widenedForRounds(known, added);
            if (!type)
                return invalidAt(select_.at, "column '" + first_.columns[i].name
                                                 + "' of UNION is both " + typeText(known) + " and "
                                                 + typeText(added) + ": add a CAST");
            if (type->kind == TypeKind::kNull) type = DataType{TypeKind::kText};
            hasChanged = hasChanged || *type != known || type->modifier != known.modifier;
            known = *type;
        }
        return hasChanged;
    }

    Result<Root> rootOf(const Relation& rows)
    {
        ColumnSet outer;
        for (const Relation* const around : catalog_.outerRows)
            for (const ColumnId id : around->ids())
                outer.insert(id);
        if (!outerColumnsOf(rows.node, outer).empty())
            return refusedAt(query_.at, "a recursive query that uses columns of an outer query",
                             "compute it for all of their values, and join the result");
        Root root{{"result", columns_}, nullptr, {}, query_.at};
        for (const Field& column : columns_)
            root.columns.push_back(catalog_.graph.addColumn(column));
        FS_TRY(root.node, catalog_.convert(rows, root.columns, query_.at));
        return root;
    }

    const Syntax& query_;
    const Syntax& select_;
    const std::string& name_;
    Catalog& catalog_;
    Relation first_;
    Fields columns_;
};

}  // namespace

bool readsItself(const Syntax& query)
{
    return readsOf(query["ctequery"], query["ctename"].text) > 0;
}

Result<Relation> bindRecursion(const Syntax& query, Catalog& catalog)
{
    FS_TRY_STATUS(checkRecursiveForm(query));
    const std::size_t declared = catalog.entries.size();
    Result<Relation> rows = RecursionBinder(query, catalog).bind();
    catalog.entries.resize(declared);
    return rows;
}

}  // namespace foreshard::sql::planner
