#include "engine/connectors/sink/table_binding.h"

#include "engine/common/base/error_reason.h"
#include "engine/common/base/letter_case.h"
#include "engine/connectors/sink/sql_values.h"
#include "engine/connectors/sink/stream_description.h"

#include <algorithm>

namespace foreshard {
namespace {

// The first unique key of the table whose columns the job writes.
std::vector<SqlTable::Column> writtenKeyOf(const CatalogTable& stored, const SqlTable& bound)
{
    for (const CatalogIndex& index : stored.indexes) {
        std::vector<SqlTable::Column> key = bound.columns;
        std::erase_if(key,
                      [&](auto& one) { return std::ranges::count(index.columns, one.name) == 0; });
        if (index.unique && !index.deferrable && key.size() == index.columns.size()) return key;
    }
    return {};
}

bool allowsOnConflict(const CatalogTable& stored, const SqlTable& wanted)
{
    bool found = false;
    for (const CatalogIndex& index : stored.indexes) {
        if (!index.unique || !coversKey(index, wanted)) continue;
        if (index.deferrable) return false;
        found = true;
    }
    return found;
}

}  // namespace

Error tableChanged(const std::string& why)
{
    return Error{Errc::kGap, why + ": a table was dropped or altered", ErrorReason::kNeedsResink}
        .withAdvice(std::string("undo that, or ") + kResinkAdvice);
}

bool coversKey(const CatalogIndex& index, const SqlTable& wanted)
{
    std::set<std::string> indexed, key;
    for (const std::string& name : index.columns)
        indexed.insert(lowerCase(name));
    for (const SqlTable::Column& column : wanted.key())
        key.insert(lowerCase(column.name));
    return indexed == key;
}

Status checkPolicies(const SqlTable& wanted, const CatalogTable& stored)
{
    FS_TRY_STATUS(stored.checkPolicy("INSERT"));
    if (!wanted.changesRows()) return {};
    FS_TRY_STATUS(stored.checkPolicy("SELECT"));
    if (!wanted.key().empty()) FS_TRY_STATUS(stored.checkPolicy("UPDATE"));
    const bool deletes = wanted.effect == RowEffect::kChanges || wanted.effect == RowEffect::kRanks
                         || wanted.effect == RowEffect::kReplacesSessions;
    return deletes ? stored.checkPolicy("DELETE") : Status{};
}

Result<SqlTable> bindTable(SqlTable wanted, const CatalogTable& stored, const TableRecord& record)
{
    if (!stored.exists) return tableChanged("table " + stored.sql() + " does not exist");
    FS_TRY_STATUS(checkPolicies(wanted, stored));
    SqlTable::Target& target = wanted.target;
    if (wanted.hasRowHash() && record.has(TableRecord::kByValues)) wanted.columns.pop_back();
    for (SqlTable::Column& column : wanted.columns) {
        const CatalogColumn* const found = stored.column(column.name);
        if (found == nullptr)
            return tableChanged("table " + stored.sql() + " has no column " + sqlName(column.name));
        column.name = found->name;
        column.stored = found->type;
        target.overridesIdentity |= found->identity;
    }
    for (SqlTable::Column& column : wanted.wholeKeys)
        if (const CatalogColumn* const found = stored.column(column.name))
            column.name = found->name;
    if (record.has(TableRecord::kWholeKeys)) wanted.keyBytesMax = SIZE_MAX;
    target.sql = stored.sql();
    target.rowId = stored.rowId;
    target.autoKey = stored.autoKey;
    target.allowsOnConflict = allowsOnConflict(stored, wanted);
    target.allowsCopy = stored.allowsCopy;
    target.readable = stored.may("SELECT");
    target.shared = record.has(TableRecord::kShared);
    if (record.has(TableRecord::kLedger)) target.ledger = stored.sql(":keys");
    if (wanted.effect != RowEffect::kChanges || !wanted.key().empty()) return wanted;
    if (!wanted.hasRowHash()) target.uniqueKey = writtenKeyOf(stored, wanted);
    if (!target.rowId.empty()) return wanted;
    return Error{Errc::kInvalid, "single rows cannot be deleted from " + stored.sql()
                                     + ": it is a view, or has the columns _rowid_, rowid and oid"}
        .withAdvice("declare a PRIMARY KEY for the sink");
}

}  // namespace foreshard
