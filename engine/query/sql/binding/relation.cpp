#include "engine/query/sql/binding/relation.h"

#include "engine/connectors/format/nearest_name.h"
#include "engine/query/pipeline/sql_state.h"

#include <algorithm>

namespace foreshard::sql::planner {

Result<std::optional<ColumnId>> Relation::find(const std::string& table, const std::string& name,
                                               TextPosition at) const
{
    std::vector<const NamedColumn*> found;
    for (const NamedColumn& column : columns)
        if (sameName(column.name, name)
            && (table.empty() ? !column.merged : sameName(column.table, table)))
            found.push_back(&column);
    if (found.empty()) return std::optional<ColumnId>();
    // Within one table, the exact spelling decides.
    const auto exact = std::ranges::find(found, name, &NamedColumn::name);
    const NamedColumn& best = exact == found.end() ? *found.front() : **exact;
    for (const NamedColumn* const other : found)
        if (other->id != best.id
            && (best.name != name || other->name == name || other->table != best.table))
            return withState(
                SqlState::kAmbiguousColumn,
                invalidAt(
                    at,
                    "column '" + name
                        + "' is ambiguous: put its table's name before it, or rename one with AS"));
    return std::optional(best.id);
}

Result<std::size_t> Relation::placeOf(const Syntax& name, const std::string& owner) const
{
    FS_TRY(const auto id, find("", name.text, name.at));
    for (std::size_t i = 0; i < columns.size(); ++i)
        if (columns[i].id == id && !columns[i].merged && sameName(columns[i].name, name.text))
            return i;
    return withState(SqlState::kUndefinedColumn,
                     invalidAt(name.at, "unknown column '" + name.text + "': " + owner + " "
                                            + nameAdvice(name.text, names())));
}

bool Relation::hasTable(const std::string& table) const
{
    for (const NamedColumn& column : columns)
        if (sameName(column.table, table)) return true;
    return false;
}

Error Relation::missing(const std::string& table, const std::string& name, TextPosition at) const
{
    std::vector<std::string> tables;
    std::vector<std::string> known;
    for (const NamedColumn& column : columns) {
        if (table.empty() || sameName(column.table, table)) known.push_back(column.name);
        if (!column.table.empty() && (tables.empty() || tables.back() != column.table))
            tables.push_back(column.table);
    }
    if (known.empty() && !table.empty())
        return withState(
            SqlState::kUndefinedTable,
            invalidAt(at, "unknown table '" + table + "': FROM " + nameAdvice(table, tables)));
    return withState(
        SqlState::kUndefinedColumn,
        invalidAt(at, "unknown column '" + name + "': " + (table.empty() ? "the input" : table)
                          + " " + nameAdvice(name, known)));
}

Status Relation::rename(const Syntax& names)
{
    if (names.items.size() > columns.size())
        return invalidAt(names.at, "the list has " + std::to_string(names.items.size())
                                       + " names for " + std::to_string(columns.size())
                                       + " columns: remove some");
    for (std::size_t i = 0; i < names.items.size(); ++i)
        columns[i].name = names.items[i].text;
    return {};
}

Status Relation::checkUniqueNames(TextPosition at, bool ignoresCase) const
{
    std::set<std::string> seen;
    for (const NamedColumn& column : columns)
        if (!seen.insert(ignoresCase ? lowerCase(column.name) : column.name).second)
            return withState(
                SqlState::kDuplicateColumn,
                invalidAt(at, "two columns are named '" + column.name + "': rename one"));
    return {};
}

std::vector<std::string> Relation::names() const
{
    std::vector<std::string> all;
    all.reserve(columns.size());
    for (const NamedColumn& column : columns)
        all.push_back(column.name);
    return all;
}

ColumnList Relation::ids() const
{
    ColumnList all;
    for (const NamedColumn& column : columns)
        all.push_back(column.id);
    return all;
}

}  // namespace foreshard::sql::planner
