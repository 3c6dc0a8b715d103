#include "engine/connectors/postgres/database_table.h"

#include "engine/common/base/crc32c.h"
#include "engine/common/base/letter_case.h"
#include "engine/common/model/job/sql_lexer.h"
#include "engine/common/model/plain_text.h"
#include "engine/connectors/postgres/column_types.h"

#include <algorithm>

namespace foreshard::cdc {
namespace {

bool hasColumnName(const std::vector<std::string>& names, BytesView name)
{
    return std::ranges::any_of(names, [name](auto& one) { return sameName(one, name); });
}

// The type after the column's name in a definition(); empty if the name is missing.
std::string typeInDefinition(const std::string& definition, const std::string& name)
{
    const std::string label = inQuotes(name, '"') + ' ';
    std::size_t start = 0;
    int depth = 0;
    char quote = 0;
    for (std::size_t at = 0; at <= definition.size(); ++at) {
        const char c = at < definition.size() ? definition[at] : ',';
        if (quote != 0) {
            if (c == quote) quote = 0;
            continue;
        }
        if (c == '"' || c == '\'') quote = c;
        if (c == '(' || c == ')') depth += c == '(' ? 1 : -1;
        if (c != ',' || depth > 0 || at < start) continue;
        const BytesView element = BytesView(definition).substr(start, at - start);
        if (element.starts_with(label)) return std::string(element.substr(label.size()));
        start = at + 2;
    }
    return {};
}

bool usesInferredKey(const TableUse& use)
{
    std::string list;
    for (const std::string& column : use.key)
        list.append(list.empty() ? "" : ", ") += inQuotes(column, '"');
    return use.definition.ends_with(", PRIMARY KEY (" + list + ')');
}

std::string keyListOf(const DatabaseTable& table)
{
    std::string list;
    for (const TableColumn& column : table.columns)
        if (column.isKey) list.append(list.empty() ? "" : ", ") += inQuotes(column.name, '"');
    return list;
}

Error unreadable(const std::string& what, const std::string& cause, const std::string& advice)
{
    return Error{Errc::kInvalid, printable(what + " cannot be read: " + cause)}.withAdvice(
        printable(advice));
}

// As in a SELECT, a name wins over a number, so that a migration can swap two columns.
TableColumn* findUsedColumn(DatabaseTable& table, const std::string& name, const TableUse& wanted,
                            const TableCopy& copy)
{
    for (TableColumn& column : table.columns)
        if (sameName(column.name, name)) return &column;
    const auto bound = std::ranges::find(copy.columns, checksumOfName(name), &ColumnBinding::name);
    if (copy.oid != table.oid || bound == copy.columns.end()) return nullptr;
    for (TableColumn& column : table.columns)
        if (column.number == bound->number && !hasColumnName(wanted.columns, column.name))
            return &column;
    return nullptr;
}

// Release 0.4.0 inferred TEXT for enums and citext too, so only the copy tells that a type is new.
bool hasCeasedToBeText(const TableColumn& column, const std::string& name, const TableCopy& copy)
{
    const auto bound = std::ranges::find(copy.columns, checksumOfName(name), &ColumnBinding::name);
    return column.inferredType.starts_with("TEXT") && !comparesAsText(column)
           && bound != copy.columns.end() && bound->isText != 0;
}

Status useColumn(DatabaseTable& table, const std::string& name, const TableUse& wanted,
                 const TableCopy& copy)
{
    const std::string what = "column " + name + " of " + table.name;
    TableColumn* const column = findUsedColumn(table, name, wanted, copy);
    if (column == nullptr)
        return unreadable(what, "it does not exist", "restore the column, or change the job");
    const auto hasName = [&name](const TableColumn& one) { return sameName(one.name, name); };
    if (std::ranges::count_if(table.columns, hasName) > 1)
        return unreadable(what, "another name differs only in case", "rename one of them");
    if (!column->isSent && column->isGenerated)
        return unreadable(what, "PostgreSQL does not send generated columns",
                          "compute it in the query");
    if (!column->isSent)
        return unreadable(what, "the publication omits it",
                          "add it to the publication's column list");
    column->inferredType = typeInDefinition(wanted.definition, name);
    if (!wanted.definition.empty()
        && (!fitsInferredType(*column, column->inferredType)
            || hasCeasedToBeText(*column, name, copy)))
        return unreadable(what, "its type has changed", kReprocessAdvice);
    column->isUsed = true;
    column->storedName = hasName(*column) ? column->name : name;
    return {};
}

bool isDeclared(const TableUse& use, const std::string& name)
{
    for (BytesView rest = use.declared; !rest.empty();) {
        const BytesView one = rest.substr(0, rest.find('\n'));
        if (sameName(one, name)) return true;
        rest.remove_prefix(std::min(one.size() + 1, rest.size()));
    }
    return use.declared.empty();
}

Status useKey(DatabaseTable& table, const TableUse& wanted)
{
    const bool isSameKey = std::ranges::all_of(table.columns, [&wanted](const TableColumn& column) {
        return column.isKey == (column.isUsed && hasColumnName(wanted.key, column.storedName));
    });
    // The old key may no longer be unique.
    if (!isSameKey && usesInferredKey(wanted))
        return unreadable(table.name, "its key has changed", kReprocessAdvice);
    table.needsOldRows = !isSameKey || wanted.key.empty();
    for (const TablePart& part : table.parts)
        if (table.needsOldRows && !part.hasFullIdentity
            && (part.file != 0 || part.oid == table.oid))
            return unreadable(table.name, "the job's key is not its replica identity",
                              "declare PRIMARY KEY (" + keyListOf(table) + "), or run ALTER TABLE "
                                  + part.name + " REPLICA IDENTITY FULL");
    return {};
}

}  // namespace

std::uint32_t checksumOfName(std::string name)
{
    std::ranges::transform(name, name.begin(), lowerLetter);
    return crc32c(name);
}

std::vector<std::string> DatabaseTable::elements() const
{
    std::vector<std::string> list;
    list.reserve(columns.size() + 1);
    for (const TableColumn& column : columns)
        list.push_back(inQuotes(column.name, '"') + ' ' + sqlTypeOf(column));
    const std::string key = keyListOf(*this);
    if (!key.empty()) list.push_back("PRIMARY KEY (" + key + ')');
    return list;
}

std::string DatabaseTable::definition() const
{
    std::string list;
    for (const std::string& element : elements())
        list.append(list.empty() ? "" : ", ") += element;
    return list;
}

Status DatabaseTable::check() const
{
    if (oid == 0)
        return unreadable(
            name, "the database has no such table",
            "check the options url and table, and put a name with capitals in double quotes");
    for (const TablePart& part : parts) {
        if (part.isLogged) continue;
        if (part.file == 0)
            return unreadable(part.name, "it is a view or a foreign table",
                              "name a table whose changes are in the WAL");
        return unreadable(part.name, "it is unlogged",
                          "run ALTER TABLE " + part.name + " SET LOGGED");
    }
    if (heir.empty()) return checkIdentity();
    return unreadable(name, heir + " inherits from it, and has its own rows",
                      "set table = " + inQuotes("ONLY " + name, '\'')
                          + ", and add the inheriting tables with UNION ALL");
}

Status DatabaseTable::checkIdentity() const
{
    for (const TablePart& part : parts) {
        if (part.file == 0 && part.oid != oid) continue;
        if (part.hasFullIdentity && part.hasVirtualColumn)
            return unreadable(part.name,
                              "PostgreSQL refuses to update a published table with REPLICA "
                              "IDENTITY FULL and a virtual column",
                              "with a primary key, run ALTER TABLE " + part.name
                                  + " REPLICA IDENTITY DEFAULT; otherwise make the column STORED");
        if (!part.hasFullIdentity && (part.key.empty() || part.key != parts.front().key))
            return unreadable(
                part.name, "its replica identity does not identify its rows",
                "add a primary key, or run ALTER TABLE " + part.name + " REPLICA IDENTITY FULL");
    }
    return {};
}

Status DatabaseTable::use(const TableUse& wanted, const TableCopy& copy)
{
    for (const std::string& used : wanted.columns)
        FS_TRY_STATUS(useColumn(*this, used, wanted, copy));
    for (TableColumn& column : columns)
        if (!column.isUsed && column.isSent && column.isGranted && isDeclared(wanted, column.name))
            column.storedName = column.name;
    columnList = wanted.definition + wanted.declared;
    for (const std::string& column : wanted.key)
        columnList.append("\n") += column;
    return useKey(*this, wanted);
}

std::uint16_t DatabaseTable::placeOf(const TableColumn& column) const
{
    return static_cast<std::uint16_t>(std::ranges::count_if(
        columns,
        [&column](const TableColumn& one) { return one.isSent && one.number < column.number; }));
}

const TablePart* DatabaseTable::findPart(std::uint32_t part) const
{
    const auto found = std::ranges::find(parts, part, &TablePart::oid);
    return found == parts.end() ? nullptr : &*found;
}

bool DatabaseTable::isSentAs(std::uint32_t relation) const
{
    return publishesPartitions ? findPart(relation) != nullptr : relation == oid;
}

Error DatabaseTable::changed(const std::string& cause) const
{
    return {Errc::kStale, printable(name + " is copied again: " + cause)};
}

}  // namespace foreshard::cdc
