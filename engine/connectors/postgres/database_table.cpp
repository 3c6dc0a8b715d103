#include "engine/connectors/postgres/database_table.h"

#include "engine/common/base/crc32c.h"
#include "engine/common/model/plain_text.h"
#include "engine/common/wire/little_endian.h"
#include "engine/connectors/postgres/column_types.h"

#include <algorithm>
#include <cctype>

namespace foreshard::cdc {
namespace {

constexpr char kChangedTableAdvice[] =
    "change it back, or run the job with --reprocess; if the stored rows no longer fit, add "
    "--on-bad-change skip --max-rejects 100% for that run";

bool isSameColumnName(BytesView one, BytesView other)
{
    const auto lower = [](char c) { return std::tolower(static_cast<unsigned char>(c)); };
    return std::ranges::equal(one, other, {}, lower, lower);
}

bool hasColumnName(const std::vector<std::string>& names, BytesView name)
{
    return std::ranges::any_of(names, [name](auto& one) { return isSameColumnName(one, name); });
}

// The type after the column's name in a definition(); empty if the name is missing.
std::string typeInDefinition(const std::string& definition, const std::string& name)
{
    const std::string label = sqlQuoted(name, '"') + ' ';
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

bool hasInferredType(const TableColumn& column, const std::string& definition)
{
    return definition.empty()
           || fitsInferredType(column, typeInDefinition(definition, column.name));
}

bool usesInferredKey(const TableUse& use)
{
    std::string list;
    for (const std::string& column : use.key)
        list.append(list.empty() ? "" : ", ") += sqlQuoted(column, '"');
    return use.definition.ends_with(", PRIMARY KEY (" + list + ')');
}

std::string keyListOf(const DatabaseTable& table)
{
    std::string list;
    for (const TableColumn& column : table.columns)
        if (column.isKey) list.append(list.empty() ? "" : ", ") += sqlQuoted(column.name, '"');
    return list;
}

std::uint32_t checksumOfPartitions(const DatabaseTable& table, std::uint32_t last)
{
    Bytes numbers;
    for (const auto& [oid, file] : table.partitions)
        if (oid <= last) appendNumber(numbers, std::uint64_t{oid} << 32U | file);
    return crc32c(numbers);
}

}  // namespace

std::string sqlQuoted(BytesView text, char quote)
{
    std::string out(1, quote);
    for (const char c : text)
        out.append(c == quote ? 2 : 1, c);
    return out + quote;
}

std::vector<std::string> DatabaseTable::elements() const
{
    std::vector<std::string> list;
    list.reserve(columns.size() + 1);
    for (const TableColumn& column : columns)
        list.push_back(sqlQuoted(column.name, '"') + ' ' + sqlTypeOf(column));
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

Status DatabaseTable::use(const TableUse& wanted)
{
    for (const std::string& used : wanted.columns) {
        const auto refuse = [&](const std::string& cause) {
            return Error{Errc::kInvalid, cause}.during(
                printable("column " + used + " of " + name + " cannot be read"));
        };
        const auto isIt = [&](const TableColumn& one) { return isSameColumnName(one.name, used); };
        const auto column = std::ranges::find_if(columns, isIt);
        if (column == columns.end())
            return refuse("it does not exist: restore the column, or change the job");
        if (std::ranges::count_if(columns, isIt) > 1)
            return refuse("another name differs only in case: rename one of them");
        if (column->isGenerated)
            return refuse("PostgreSQL does not send generated columns: compute it in the query");
        if (!hasInferredType(*column, wanted.definition))
            return refuse("its type has changed").withAdvice(kChangedTableAdvice);
        column->isUsed = true;
    }
    const auto agrees = [&wanted](const TableColumn& column) {
        return column.isKey == hasColumnName(wanted.key, column.name);
    };
    if (std::ranges::all_of(columns, agrees)) return {};
    // The old key may no longer be unique.
    if (usesInferredKey(wanted))
        return Error{Errc::kInvalid, printable(name) + " cannot be read: its key has changed"}
            .withAdvice(kChangedTableAdvice);
    if (hasFullIdentity) return {};
    return Error{Errc::kInvalid,
                 printable(name + " cannot be read: the job's key is not its replica identity: "
                           + "declare PRIMARY KEY (" + keyListOf(*this)
                           + "), or set REPLICA IDENTITY FULL in the database")};
}

bool DatabaseTable::matches(const Relation& relation) const
{
    return std::ranges::all_of(columns, [&](const TableColumn& column) {
        const auto sent = std::ranges::find(relation.columns, column.name, &Relation::Column::name);
        if (!column.isUsed) return true;
        return sent != relation.columns.end() && sent->type == column.type
               && (sent->isIdentity || !(column.isKey || hasFullIdentity));
    });
}

TableCopy DatabaseTable::copyAt(Lsn lsn) const
{
    const std::uint32_t seed = crc32c(publication, oid);
    TableCopy copy{lsn, seed, seed};
    for (const TableColumn& column : columns) {
        copy.allColumns = crc32c(column.version, copy.allColumns);
        if (column.isUsed) copy.usedColumns = crc32c(column.version, copy.usedColumns);
    }
    if (!partitions.empty()) copy.lastPartition = partitions.rbegin()->first;
    copy.partitions = checksumOfPartitions(*this, copy.lastPartition);
    return copy;
}

// A changed job may use other columns, whose stored values are right if no column has changed.
void DatabaseTable::revalidate(TableCopy& copy) const
{
    TableCopy now = copyAt(copy.lsn);
    const bool isValid = (now.allColumns == copy.allColumns || now.usedColumns == copy.usedColumns)
                         && checksumOfPartitions(*this, copy.lastPartition) == copy.partitions;
    now.allColumns = copy.allColumns;
    copy = isValid ? now : TableCopy{};
}

Error DatabaseTable::changed() const
{
    return {Errc::kStale, printable(name) + " was altered, so its rows are copied again"};
}

}  // namespace foreshard::cdc
