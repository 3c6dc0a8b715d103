#include "engine/connectors/sink/table_plan.h"

#include "engine/common/base/error_reason.h"
#include "engine/common/base/letter_case.h"
#include "engine/connectors/sink/sql_values.h"
#include "engine/connectors/sink/table_binding.h"

#include <algorithm>

namespace foreshard {
namespace {

using namespace sql_values;

std::string countedRows(const std::string& count)
{
    return count + (count == "1" ? " row" : " rows");
}

// Whether the column has the type that the sink chooses for other values, and cannot hold these.
bool altersValues(const CatalogColumn& column, CellType values, const SqlDialect& dialect)
{
    const auto isFor = [&](CellType type) {
        return dialect.isPostgres ? column.type.oid == nativeTypeOf(type)
                                  : column.sqliteType == dialect.typeOf(type);
    };
    if (isFor(values)) return false;
    const bool areNumbers =
        values == CellType::kWhole || values == CellType::kNumber || values == CellType::kDecimal;
    if (isFor(CellType::kDecimal)) return !areNumbers;
    // SQLite stores a fraction in an INTEGER column.
    if (isFor(CellType::kWhole)) return dialect.isPostgres || !areNumbers;
    // SQLite would sort and compare the numbers as text.
    if (isFor(CellType::kText)) return !dialect.isPostgres;
    if (isFor(CellType::kTime)) return values != CellType::kDate && values != CellType::kLocalTime;
    if (isFor(CellType::kNumber)) return values != CellType::kDecimal;
    return isFor(CellType::kDate) || isFor(CellType::kBoolean);
}

// The condition that the column has a value which the database has not chosen. Empty if that
// cannot be told, as with the default now().
std::string hasOwnValue(const CatalogColumn& column, const CatalogTable& table)
{
    const std::string name = sqlName(column.name);
    const std::string initial = lowerCase(column.initial);
    if (column.generated || column.name == table.autoKey || column.usedBy.contains("trigger ")
        || table.hasTriggers)
        return {};
    if (initial.empty() || initial.starts_with("null")) return name + " IS NOT NULL";
    if (initial.find_first_of("'-+.0123456789") != 0 && initial != "true" && initial != "false")
        return {};
    const bool lacksEquality =
        column.type.category == 'G' || column.type.sql == "json" || column.type.sql == "xml";
    return lacksEquality ? name + "::text <> (" + column.initial + ")::text"
                         : name + " <> (" + column.initial + ')';
}

class TablePlanner {
public:
    TablePlanner(SqlConnection& connection, const TableShapes& shapes, const TableRequest& request)
        : connection_(connection),
          shapes_(shapes),
          wanted_(shapes.wanted),
          stored_(shapes.stored),
          request_(request),
          plan_{TableRecord({}, shapes.wanted.name)},
          shared_(request.keepsExistingRows || (stored_.exists && recorded(TableRecord::kShared))),
          unknownOrigin_(request.predatesRecords || recorded(TableRecord::kUnknown))
    {
    }

    Result<TablePlan> plan() &&
    {
        FS_TRY_STATUS(stored_.exists ? planExistingTable() : planNewTable());
        if (mayIndex()) add(sessionIndexCreation(shapes_));
        FS_TRY_STATUS(planRowTracking());
        plan_.record.add(TableRecord::kName, stored_.sql());
        return std::move(plan_);
    }

private:
    bool recorded(const char* fact) const { return shapes_.record.has(fact); }
    bool mayIndex() const { return stored_.mayAlter && stored_.mayCreateInSchema; }
    void add(const std::vector<std::string>& statements)
    {
        for (const std::string& text : statements)
            if (!text.empty()) plan_.statements.push_back({text});
    }
    Error refuse(const std::string& what, const std::string& advice) const
    {
        return Error{Errc::kInvalid, "table " + stored_.sql() + ' ' + what}.withAdvice(advice);
    }
    Result<std::string> countRows(const std::string& where)
    {
        return connection_.run({"SELECT count(*) FROM " + stored_.sql() + " AS t" + where});
    }
    // The column that is set in all of the job's rows, and in no others.
    const SqlTable::Column* markerColumn() const
    {
        for (const SqlTable::Column& column : wanted_.columns)
            if (column.from == SqlTable::From::kOffset || column.from == SqlTable::From::kFrame
                || (column.from == SqlTable::From::kHash
                    && !plan_.record.has(TableRecord::kByValues)))
                return &column;
        return nullptr;
    }

    Status planNewTable()
    {
        if (!stored_.mayCreateInSchema)
            return refuse("does not exist, and the role may not create it",
                          "create the table, or GRANT CREATE ON SCHEMA " + sqlName(stored_.schema));
        add(tableCreation(shapes_));
        plan_.createdByJob = true;
        recordShape(shapes_, plan_.record);
        return {};
    }

    Status planExistingTable()
    {
        FS_TRY_STATUS(checkPrivilege("INSERT"));
        if (wanted_.changesRows()) FS_TRY_STATUS(checkPrivilege("SELECT"));
        if (wanted_.changesRows() && !wanted_.key().empty())
            FS_TRY_STATUS(checkPrivilege("UPDATE"));
        if (wanted_.hasRowHash()) FS_TRY_STATUS(checkPrivilege("DELETE"));
        FS_TRY_STATUS(checkPolicies(wanted_, stored_));
        FS_TRY_STATUS(planReplicaIdentity());
        const bool written = !shapes_.record.empty() || request_.predatesRecords;
        // Another search path or letter case can lead to a table that the job never wrote.
        const bool isSame = unknownOrigin_ || shapes_.record.has(TableRecord::kName, stored_.sql());
        const bool clears = request_.clearing == Clearing::kAnyRows
                                ? written || !shared_
                                : written && isSame && deletesRows(request_.clearing);
        FS_TRY_STATUS(clears ? planDeletion() : checkExistingRows());
        plan_.createdByJob =
            !keepsRows_ && shapes_.record.has(TableRecord::kCreated, stored_.identity);
        if (!plan_.createdByJob) {
            plan_.record.add(unknownOrigin_ ? TableRecord::kUnknown : TableRecord::kFound);
            for (const SqlTable::Column& column : wanted_.columns)
                plan_.record.add(TableRecord::kWritten, lowerCase(column.name));
            FS_TRY_STATUS(planUserColumns());
            return planKey();
        }
        FS_TRY(const std::vector<std::string> reshaping, tableReshaping(shapes_));
        recordShape(shapes_, plan_.record);
        if (reshaping.empty()) return planKey();
        add(reshaping);
        if (const std::string columns = obsoleteColumns(shapes_); !columns.empty())
            plan_.deletions += plan_.deletions.empty()
                                   ? "removes the columns " + columns + " of table " + stored_.sql()
                                   : ", and removes its columns " + columns;
        return {};
    }

    Status checkPrivilege(const char* privilege) const
    {
        if (stored_.may(privilege)) return {};
        FS_TRY_STATUS(stored_.checkPolicy(privilege));
        return refuse(std::string("cannot be written: the role lacks ") + privilege,
                      std::string("GRANT ") + privilege + " ON " + stored_.sql() + " to the role");
    }

    Status planReplicaIdentity()
    {
        if (!wanted_.changesRows() && !deletesRows(request_.clearing)) return {};
        std::string byOwner;
        for (const TableWithoutIdentity& table : stored_.withoutReplicaIdentity) {
            if (table.mayAlter)
                add({fullReplicaIdentity(table.sql)});
            else
                byOwner += (byOwner.empty() ? "" : "; ") + fullReplicaIdentity(table.sql);
        }
        if (byOwner.empty()) return {};
        return refuse(std::string("cannot be updated: ")
                          + (stored_.partitioned ? "a partition" : "it")
                          + " is published, but has no replica identity",
                      "as its owner, run " + byOwner);
    }

    Status checkExistingRows()
    {
        // A role that may only insert cannot see the other rows.
        if (!stored_.may("SELECT")) {
            shared_ = keepsRows_ = true;
            return {};
        }
        FS_TRY(const std::string one,
               connection_.run({"SELECT 1 FROM " + stored_.sql() + " LIMIT 1"}));
        keepsRows_ = !one.empty();
        if (!keepsRows_) return {};
        if (!shared_) {
            FS_TRY(const std::string count, countRows({}));
            const std::string cause =
                " without a progress entry: another program wrote to it, or foreshard_progress was "
                "changed";
            Error error = refuse(
                "has " + countedRows(count) + cause,
                "keep the rows with existing_rows = 'keep' (in --sink: &existing-rows=keep), or "
                "use another table; `foreshard resink --force` deletes all of them");
            error.reason = ErrorReason::kNeedsResink;
            return error;
        }
        const SqlTable::Column* const marker = markerColumn();
        const CatalogColumn* const column =
            marker != nullptr ? stored_.column(marker->name) : nullptr;
        if (column == nullptr) return {};
        FS_TRY(const std::string count,
               countRows(" WHERE " + sqlName(column->name) + " IS NOT NULL"));
        if (count == "0") return {};
        return refuse(
            "has " + countedRows(count) + " that would be mistaken for this job's",
            "set their column " + sqlName(column->name) + " to NULL, or use another table");
    }

    // The WHERE clause that selects the job's rows in a shared table.
    Result<std::string> ownRows()
    {
        for (const CatalogColumn& column : stored_.columns)
            if (shapes_.record.has(TableRecord::kMarker, lowerCase(column.name)))
                return " WHERE " + sqlName(column.name) + " IS NOT NULL";
        FS_TRY(const CatalogTable ledger, readLedger());
        if (!recorded(TableRecord::kLedger) || !ledger.exists)
            return refuse(
                "cannot be rewritten: the job's rows cannot be told from those that it must keep, "
                "because its first start lacked existing_rows = 'keep', or it has no key",
                "use another table, or delete the job's rows and its rows in foreshard_progress "
                "yourself");
        std::string equal, same, hasNull;
        for (const CatalogColumn& column : ledger.columns) {
            const std::string own = "t." + sqlName(column.name);
            const std::string listed = "k." + sqlName(column.name);
            equal.append(" AND ").append(listed).append("=").append(own);
            same.append(" AND ").append(listed).append(" IS NOT DISTINCT FROM ").append(own);
            hasNull.append(" OR ").append(own).append(" IS NULL");
        }
        // Only the comparison with = can use the index.
        const std::string exists = "EXISTS (SELECT 1 FROM " + ledger.sql() + " AS k WHERE 1=1";
        return " WHERE " + exists + equal + ") OR (1=0" + hasNull + ") AND " + exists + same + ')';
    }

    Status planDeletion()
    {
        FS_TRY_STATUS(checkPrivilege("SELECT"));
        FS_TRY(const std::string all, countRows({}));
        if (all == "0") return {};
        FS_TRY(const std::string where, shared_ ? ownRows() : std::string());
        FS_TRY(const std::string count, shared_ ? countRows(where) : all);
        keepsRows_ = count != all;
        if (count == "0") return {};
        FS_TRY_STATUS(checkPrivilege("DELETE"));
        if (!stored_.cascades.to.empty() || (keepsRows_ && stored_.cascades.toItself))
            return refuse(
                "cannot be rewritten: through a foreign key, deleting its rows would also change "
                    + (stored_.cascades.to.empty() ? "the rows of others" : stored_.cascades.to),
                "make that key ON DELETE NO ACTION INITIALLY DEFERRED, or use another table");
        if (request_.clearing != Clearing::kAnyRows && !unknownOrigin_) {
            FS_TRY_STATUS(shared_ ? Status{} : checkNoAddedRows());
            FS_TRY_STATUS(checkNoAddedValues(where));
        }
        const std::string rows = " FROM " + stored_.sql() + " AS t" + where;
        add({"DELETE" + rows});
        const Error kept = refuse("cannot be rewritten: a trigger, rule or policy keeps its rows",
                                  "allow their deletion, or use another table");
        plan_.statements.push_back({"SELECT 1" + rows + " LIMIT 1", {}, ExpectedRows{0, kept}});
        plan_.deletions =
            shared_
                ? "deletes the job's " + countedRows(count) + " of table " + stored_.sql()
                : "deletes all rows of table " + stored_.sql() + " (" + countedRows(count) + ')';
        const std::string others = listOf(stored_.columns, [this](const CatalogColumn& column) {
            return isOfJob(column) || column.generated ? "" : sqlName(column.name);
        });
        if (!others.empty()) plan_.deletions += ", including the values in " + others;
        return {};
    }

    Status checkNoAddedRows()
    {
        std::string count = std::to_string(request_.addedRows);
        for (const CatalogColumn& column : stored_.columns) {
            if (!shapes_.record.has(TableRecord::kMarker, lowerCase(column.name))) continue;
            FS_TRY(count, countRows(" WHERE " + sqlName(column.name) + " IS NULL"));
        }
        if (count == "0") return {};
        return refuse("cannot be rewritten: that would delete " + countedRows(count)
                          + " that the job has not written",
                      "remove them yourself, or let `foreshard resink --force` delete them first");
    }

    Status checkNoAddedValues(const std::string& where)
    {
        for (const CatalogColumn& column : stored_.columns) {
            const std::string condition = isOfJob(column) ? "" : hasOwnValue(column, stored_);
            if (condition.empty()) continue;
            std::string query = "SELECT count(CASE WHEN " + condition;
            query.append(" THEN 1 END) FROM ").append(stored_.sql()).append(" AS t").append(where);
            FS_TRY(const std::string count, connection_.run({query}));
            if (count != "0")
                return refuse("cannot be rewritten: that would delete the values of its column "
                                  + sqlName(column.name) + " in " + countedRows(count),
                              "save them and reset the column, or let `foreshard resink --force` "
                              "delete them first");
        }
        return {};
    }

    // Of this job or the previous one.
    bool isOfJob(const CatalogColumn& column) const
    {
        const std::string name = lowerCase(column.name);
        return isWritten(column) || shapes_.record.has(TableRecord::kColumn, name)
               || shapes_.record.has(TableRecord::kWritten, name)
               || shapes_.record.has(TableRecord::kMarker, name) || name.starts_with("_whole_");
    }

    bool isWritten(const CatalogColumn& column) const
    {
        const auto writes = [&](const auto& one) { return stored_.column(one.name) == &column; };
        return std::ranges::any_of(wanted_.columns, writes)
               || std::ranges::any_of(wanted_.wholeKeys, writes);
    }

    Status checkUserColumn(const SqlTable::Column& column, const CatalogColumn& found) const
    {
        const std::string name = sqlName(found.name);
        if (found.generated)
            return refuse("generates its column " + name,
                          "remove the column from the job's output");
        // The previous job, and not the user, has probably chosen this type.
        if (unknownOrigin_ && request_.clearing != Clearing::kRows
            && altersValues(found, column.type, shapes_.dialect))
            return refuse("would round or convert the new job's values in its column " + name,
                          "change the column's type to "
                              + std::string(shapes_.dialect.typeOf(column.type))
                              + ", or drop the column");
        return {};
    }

    // Nothing is ever removed from a table that the job did not create.
    Status planUserColumns()
    {
        const bool mayAdd =
            stored_.mayAlter && (unknownOrigin_ || request_.clearing == Clearing::kAnyRows);
        std::vector<SqlTable::Column> missing;
        for (const SqlTable::Column& column : wanted_.columns) {
            if (const CatalogColumn* const found = stored_.column(column.name))
                FS_TRY_STATUS(checkUserColumn(column, *found));
            else if (column.from == SqlTable::From::kHash && !(mayAdd && unknownOrigin_))
                plan_.record.add(TableRecord::kByValues);
            else
                missing.push_back(column);
        }
        const auto declaration = [this](const auto& one) {
            return declarationOf(one, shapes_.dialect);
        };
        if (!missing.empty() && !mayAdd)
            return refuse("lacks columns that the job writes",
                          "rename the job's columns, or add " + listOf(missing, declaration));
        for (const SqlTable::Column& column : missing)
            add({"ALTER TABLE " + stored_.sql() + " ADD " + declaration(column)});
        const auto exists = [this](const auto& one) { return stored_.column(one.name) != nullptr; };
        if (!unknownOrigin_ && std::ranges::none_of(wanted_.wholeKeys, exists))
            plan_.record.add(TableRecord::kWholeKeys);
        FS_TRY_STATUS(checkKeyOfEarlierRelease());
        for (const CatalogColumn& column : stored_.columns)
            if (column.needsValue && !stored_.hasTriggers && !isWritten(column))
                return refuse("needs a value for its NOT NULL column " + sqlName(column.name),
                              "add the column to the job's output, or give it a default");
        return {};
    }

    Status checkKeyOfEarlierRelease() const
    {
        if (!unknownOrigin_ || request_.clearing != Clearing::kEarlierJob) return {};
        for (const CatalogIndex& index : stored_.indexes)
            if (index.primary && stored_.column("_offset") != nullptr && !coversKey(index, wanted_))
                return refuse(
                    "has another primary key than the new job, and is not recorded as created by "
                    "the job",
                    "use another table, or drop this one yourself, which deletes its rows, indexes "
                    "and grants");
        return {};
    }

    Status planKey()
    {
        const bool hashes = wanted_.hasRowHash() && !plan_.record.has(TableRecord::kByValues);
        bool indexed = false;
        for (const CatalogIndex& index : stored_.indexes) {
            const bool fits = hashes ? index.columns == std::vector{wanted_.columns.back().name}
                                     : index.unique && coversKey(index, wanted_);
            indexed |= fits;
            // The sink added this index for the previous job's key.
            if (!fits && index.name == stored_.name + stored_.keySuffix)
                add({"DROP INDEX " + stored_.sql(stored_.keySuffix.c_str())});
        }
        if (indexed || !wanted_.changesRows() || (wanted_.hasRowHash() && !hashes)) return {};
        if (mayIndex() && (hashes || (!stored_.partitioned && !shared_)))
            add({keyIndexCreation(shapes_)});
        else if (wanted_.hasPrimaryKey)
            return refuse("has no unique index on the job's key",
                          "run " + keyIndexCreation(shapes_));
        return {};
    }

    Result<CatalogTable> readLedger()
    {
        return readCatalogTable(connection_, {stored_.schema, stored_.name + ":keys", true});
    }

    std::vector<std::string> ledgerCreation() const
    {
        std::vector<SqlTable::Column> key = wanted_.key();
        for (SqlTable::Column& column : key)
            if (const CatalogColumn* const found = stored_.column(column.name))
                column.name = found->name;
        const std::string ledger = stored_.sql(":keys");
        return {"CREATE TABLE " + ledger + " AS SELECT " + columnList(key) + " FROM "
                    + stored_.sql() + " LIMIT 0",
                "CREATE UNIQUE INDEX " + sqlName(stored_.name + ":keys_") + " ON " + ledger + " ("
                    + columnList(key) + ')',
                shapes_.dialect.isPostgres ? fullReplicaIdentity(ledger) : ""};
    }

    // For a role that may not create the ledger, and uses one that an administrator has created.
    Status checkLedger(const CatalogTable& ledger) const
    {
        const auto isKey = [this](const CatalogIndex& index) {
            return index.unique && coversKey(index, wanted_);
        };
        if (ledger.exists
            && (ledger.columns.size() != wanted_.key().size()
                || std::ranges::none_of(ledger.indexes, isKey)))
            return refuse("has its keys listed in " + ledger.sql()
                              + ", which lacks the job's key, and the role may not replace it",
                          "keep the job's key, or let the role own that table and GRANT CREATE ON "
                          "SCHEMA "
                              + sqlName(stored_.schema));
        if (ledger.exists && ledger.may("SELECT") && ledger.may("INSERT") && ledger.may("UPDATE")
            && ledger.may("DELETE"))
            return {};
        std::string statements;
        if (!ledger.exists)
            for (const std::string& text : ledgerCreation())
                statements += text + "; ";
        return refuse("keeps rows of others, so the job must list its own keys in " + ledger.sql()
                          + ": the role may not " + (ledger.exists ? "write to it" : "create it"),
                      "have an administrator run " + statements
                          + "GRANT SELECT, INSERT, UPDATE, DELETE ON " + ledger.sql()
                          + " TO the role");
    }

    Status planRowTracking()
    {
        const SqlTable::Column* const marker = markerColumn();
        if (marker != nullptr) plan_.record.add(TableRecord::kMarker, lowerCase(marker->name));
        if (!shared_) return {};
        plan_.record.add(TableRecord::kShared);
        if (marker != nullptr || wanted_.key().empty()) return {};
        FS_TRY(const CatalogTable ledger, readLedger());
        if (stored_.mayCreateInSchema && (!ledger.exists || ledger.mayAlter)) {
            add({"DROP TABLE IF EXISTS " + ledger.sql()});
            add(ledgerCreation());
        } else {
            FS_TRY_STATUS(checkLedger(ledger));
            add({"DELETE FROM " + ledger.sql()});
        }
        plan_.record.add(TableRecord::kLedger);
        return {};
    }

    SqlConnection& connection_;
    const TableShapes& shapes_;
    const SqlTable& wanted_;
    const CatalogTable& stored_;
    TableRequest request_;
    TablePlan plan_;
    bool shared_;
    bool unknownOrigin_;
    bool keepsRows_ = false;
};

}  // namespace

Result<TablePlan> planTable(SqlConnection& connection, const TableShapes& shapes,
                            const TableRequest& request)
{
    return TablePlanner(connection, shapes, request).plan();
}

}  // namespace foreshard
