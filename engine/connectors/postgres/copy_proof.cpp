#include "engine/connectors/postgres/copy_proof.h"

#include "engine/common/base/crc32c.h"
#include "engine/common/base/mutant.h"
#include "engine/common/wire/little_endian.h"
#include "engine/connectors/postgres/column_types.h"

#include <algorithm>

namespace foreshard::cdc {
namespace {

// A label that is added to a plain enum column changes no row. RowForm checks its later uses.
void appendShape(Bytes& out, const TableColumn& column, std::uint32_t knownOid)
{
    appendNumber(out, column.number);
    appendNumber(out, checksumOfName(column.storedName));
    appendNumber(out,
                 column.baseType == "varchar" || column.baseType == "text" ? 0U : column.baseOid);
    out += column.innerTypes;
    for (const CatalogRow& label : column.labelRows)
        if (label.oid <= knownOid || !column.isUsed || column.isArray)
            appendNumber(out, std::uint64_t{label.oid} << 32U | label.xid);
}

ColumnChecksums checksumsOf(const DatabaseTable& table, bool onlyUsed, std::uint32_t knownOid)
{
    Bytes shape;
    Bytes versions;
    for (const TableColumn& column : table.columns) {
        if (onlyUsed ? !column.isUsed : column.storedName.empty()) continue;
        appendShape(shape, column, knownOid);
        versions += column.version;
    }
    return {std::max(crc32c(shape), 1U), crc32c(versions)};
}

std::uint32_t checksumOfFiles(const DatabaseTable& table, std::uint32_t knownOid)
{
    Bytes numbers;
    for (const TablePart& part : table.parts)
        for (const std::uint32_t number : {part.oid, part.file, part.attachedBy})
            if (part.oid <= knownOid) appendNumber(numbers, number);
    return crc32c(numbers);
}

// ALTER COLUMN can change values only by writing a new file.
bool keepsValues(const DatabaseTable& table, const TableCopy& copy, bool onlyUsed)
{
    const ColumnChecksums& before = onlyUsed ? copy.used : copy.stored;
    const ColumnChecksums now = checksumsOf(table, onlyUsed, copy.knownOid);
    return now.shape == before.shape
           && (now.versions == before.versions
               || checksumOfFiles(table, copy.knownOid) == copy.files);
}

// Empty if there is none.
std::string doubtAbout(const DatabaseTable& table, const TableCopy& copy, const TableCopy& now)
{
    if (copy.oid == 0) return "release 0.4.0 did not record enough to prove its rows complete";
    if (copy.oid != now.oid) return "another table has taken its name";
    if (copy.table != now.table)
        return "its key, its publication or the job's list of its columns has changed";
    for (const TablePart& part : table.parts)
        if (part.oid > copy.knownOid && !part.wasAttachedEmpty
            && !mutant(Mutant::kTrustNewPartition))
            return "partition " + part.name + " may have rows that the stream lacks";
    if (checksumOfFiles(table, copy.knownOid) != copy.files) {
        if (table.isPartitioned) return "a partition was attached, removed, truncated or rewritten";
        // PostgreSQL refuses SET UNLOGGED only if a publication names the table.
        if (table.parts.front().listing.empty())
            return "it was rewritten, and may have been unlogged";
    }
    // A changed job may use other columns, whose stored values are right if none has changed.
    if (keepsValues(table, copy, true) || keepsValues(table, copy, false)) return {};
    return "the values of a column may differ from the stored ones";
}

}  // namespace

TableCopy copyOf(const DatabaseTable& table, Lsn lsn)
{
    TableCopy copy{lsn, table.oid,
                   crc32c(table.publication + '/' + table.keyVersion + '/' + table.columnList)};
    for (const TablePart& part : table.parts) {
        copy.knownOid = std::max(copy.knownOid, part.oid);
        if (table.publishesPartitions) copy.table = crc32c(part.listing + ' ', copy.table);
    }
    for (const TableColumn& column : table.columns) {
        for (const CatalogRow& label : column.labelRows)
            copy.knownOid = std::max(copy.knownOid, label.oid);
        if (column.isUsed)
            copy.columns.push_back({checksumOfName(column.storedName), column.number,
                                    table.placeOf(column), comparesAsText(column)});
    }
    copy.copiedOid = copy.knownOid;
    copy.files = checksumOfFiles(table, copy.knownOid);
    copy.stored = checksumsOf(table, false, copy.knownOid);
    copy.used = checksumsOf(table, true, copy.knownOid);
    return copy;
}

Status revalidate(const DatabaseTable& table, TableCopy& copy)
{
    TableCopy now = copyOf(table, 0);
    const std::string doubt = copy.lsn == 0 ? "" : doubtAbout(table, copy, now);
    if (doubt.empty() && copy.lsn != 0) {
        now.lsn = copy.lsn;
        now.copiedOid = copy.copiedOid;
        if (!keepsValues(table, copy, false)) now.stored.shape = 0;
        for (ColumnBinding& column : now.columns) {
            const auto old = std::ranges::find(copy.columns, column.number, &ColumnBinding::number);
            if (old != copy.columns.end()) column.place = old->place;
        }
    }
    now.isUnread = copy.isUnread;
    copy = std::move(now);
    return doubt.empty() ? Status{} : table.changed(doubt);
}

}  // namespace foreshard::cdc
