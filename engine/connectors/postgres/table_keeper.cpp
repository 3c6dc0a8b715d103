#include "engine/connectors/postgres/table_keeper.h"

#include "engine/common/model/job/sql_lexer.h"
#include "engine/common/model/plain_text.h"
#include "engine/connectors/encoding/json_document.h"
#include "engine/connectors/postgres/column_types.h"
#include "engine/connectors/postgres/copy_proof.h"
#include "engine/connectors/postgres/publication.h"

namespace foreshard::cdc {
namespace {

constexpr char kBeginSurvey[] = "BEGIN READ ONLY ISOLATION LEVEL REPEATABLE READ";

std::string selectOf(const DatabaseTable& table)
{
    std::string list;
    for (const TableColumn& column : table.columns)
        if (!column.storedName.empty())
            list.append(list.empty() ? "" : ", ") += inQuotes(column.name, '"');
    return "SELECT " + list + " FROM " + rowsOfTable(table);
}

Error alteredDuringCopy(const DatabaseTable& table)
{
    return table.changed("it was altered during its snapshot");
}

}  // namespace

Status TableKeeper::open()
{
    FS_TRY(const PublicationOwner owner, ownerOfPublication(catalog_, state_.publication()));
    ownsPublication_ = state_.options.publication.empty() && owner != PublicationOwner::kUser;
    FS_TRY_STATUS(describe());
    for (std::size_t i = 0; i < tables_.size(); ++i)
        if (const Status valid = revalidate(tables_[i], copies_[i]); !valid.ok())
            state_.queue.note(LogLevel::kInfo, valid.error().message);
    return {};
}

Status TableKeeper::survey()
{
    FS_TRY_STATUS(describe());
    for (std::size_t i = 0; i < tables_.size(); ++i)
        FS_TRY_STATUS(revalidate(tables_[i], copies_[i]));
    return {};
}

TableLookup TableKeeper::lookupOf(std::size_t table) const
{
    const TableCopy& copy = copies_[table];
    return {state_.tables[table].table, state_.publication(), ownsPublication_, copy.oid,
            copy.oid == 0 ? UINT32_MAX : copy.knownOid};
}

Status TableKeeper::describe()
{
    FS_TRY_STATUS(catalog_.rows(kBeginSurvey));
    for (std::size_t i = 0; i < tables_.size(); ++i) {
        FS_TRY(tables_[i], readTable(catalog_, lookupOf(i)));
    }
    FS_TRY_STATUS(catalog_.rows("COMMIT"));
    for (const DatabaseTable& table : tables_)
        if (ownsPublication_ && !state_.tables.front().isPreview && !table.checkIdentity().ok())
            FS_TRY_STATUS(withdrawTable(catalog_, state_.publication(), table));
    for (std::size_t i = 0; i < tables_.size(); ++i) {
        FS_TRY_STATUS(tables_[i].check());
        FS_TRY_STATUS(tables_[i].use(state_.tables[i].use, copies_[i]));
    }
    warn();
    return {};
}

void TableKeeper::warn()
{
    std::set<std::string> warnings;
    for (std::size_t i = 0; i < tables_.size(); ++i) {
        const DatabaseTable& table = tables_[i];
        if (table.isRenamed)
            warnings.insert("the job follows table " + state_.tables[i].table
                            + " under its new name " + table.name);
        if (table.needsOldRows && !state_.tables[i].use.key.empty())
            warnings.insert("the job's PRIMARY KEY is not that of " + table.name
                            + ": rows with equal keys would replace each other");
        for (const TableColumn& column : table.columns)
            if (column.isUsed && column.storedName != column.name)
                warnings.insert("the job follows column " + column.storedName + " of " + table.name
                                + " under its new name " + column.name);
        for (const TableColumn& column : table.columns)
            if (const std::string limit = limitOfInferredType(column); !limit.empty())
                warnings.insert("column " + column.name + " of " + table.name + " is now "
                                + sqlTypeOf(column) + ", but " + limit
                                + ": --reprocess gives the job the new type");
    }
    for (const std::string& warning : warnings)
        if (!state_.warnings.contains(warning))
            state_.queue.note(LogLevel::kWarning, printable(warning));
    state_.warnings = std::move(warnings);
}

// A slot cannot decode changes that are older than its publication.
Status TableKeeper::publish()
{
    if (ownsPublication_) {
        FS_TRY_STATUS(publishTables(catalog_, state_.publication(), tables_));
        FS_TRY_STATUS(survey());
    }
    for (const DatabaseTable& table : tables_)
        FS_TRY_STATUS(checkPublished(catalog_, state_.publication(), table));
    return {};
}

Result<DatabaseTable> TableKeeper::describeOne(Session& session, std::size_t table)
{
    FS_TRY(DatabaseTable found, readTable(session, lookupOf(table)));
    // The next attempt reports a lasting cause.
    if (!found.check().ok() || !found.use(state_.tables[table].use, copies_[table]).ok()
        || copyOf(found, 0).table != copyOf(tables_[table], 0).table)
        return alteredDuringCopy(tables_[table]);
    return found;
}

// A query uses the newest names and partitions, and a rewritten table is empty to older snapshots.
Status TableKeeper::checkUnaltered(std::size_t table)
{
    const DatabaseTable& copied = tables_[table];
    FS_TRY_STATUS(catalog_.rows(kBeginSurvey));
    FS_TRY(const DatabaseTable now, describeOne(catalog_, table));
    FS_TRY_STATUS(catalog_.rows("COMMIT"));
    TableCopy copy = copyOf(copied, 1);
    if (revalidate(now, copy).ok() && selectOf(now) == selectOf(copied)
        && now.parts.front().file == copied.parts.front().file)
        return {};
    return alteredDuringCopy(copied);
}

Status TableKeeper::select(Session& session, std::size_t table, const char* limit,
                           const std::function<Status(const Tuple&)>& take)
{
    Status read = session.forEachRow(selectOf(tables_[table]) + limit, take);
    if (read.ok() || read.error().code == Errc::kInvalid) FS_TRY_STATUS(checkUnaltered(table));
    return read;
}

Status TableKeeper::copy(Session& session, Lsn lsn, ChangeDecoder& decoder,
                         const std::function<void(const std::string&)>& report)
{
    // Shorter than deadlock_timeout, so that the job gives way to a migration.
    FS_TRY_STATUS(session.rows("SET LOCAL lock_timeout = '200ms'"));
    for (std::size_t i = 0; i < tables_.size(); ++i) {
        if (copies_[i].lsn != 0) continue;
        FS_TRY(tables_[i], describeOne(session, i));
        // Unlike LOCK TABLE, a query needs only the privileges of its columns.
        FS_TRY_STATUS(select(session, i, " LIMIT 0", {}));
    }
    FS_TRY(const std::string ms,
           session.value("SELECT floor(extract(epoch FROM now()) * 1000)::int8"));
    for (std::size_t i = 0; i < tables_.size(); ++i) {
        if (copies_[i].lsn != 0) continue;
        report("copying " + tables_[i].name);
        FS_TRY_STATUS(
            decoder.beginCopy(i, {lsn, wholeInteger(ms).value_or(0)}, state_.tables[i].hasClock));
        FS_TRY_STATUS(select(session, i, "",
                             [&decoder, i](const Tuple& row) { return decoder.copyRow(i, row); }));
    }
    return {};
}

}  // namespace foreshard::cdc
