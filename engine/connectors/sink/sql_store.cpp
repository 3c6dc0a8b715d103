#include "engine/connectors/sink/sql_store.h"

#include "engine/common/base/error_reason.h"
#include "engine/common/wire/output_codec.h"
#include "engine/connectors/sink/bulk_rows.h"
#include "engine/connectors/sink/keyed_messages.h"
#include "engine/connectors/sink/table_binding.h"

#include <algorithm>

namespace foreshard {
namespace {

std::string filledMark(std::size_t table) { return "filled." + std::to_string(table); }

// The same for a table with retractions. Its value is the writer's id, because earlier releases
// carry the mark along without maintaining it.
constexpr const char* kOccupiedMark = "occupied";

bool isOccupied(const StoreProgress& progress)
{
    const auto mark = progress.marks.find(kOccupiedMark);
    return mark != progress.marks.end() && mark->second == progress.writer;
}

// A SQL job's insertions minus its retractions, modulo 2^64, and the writer that has counted them.
constexpr const char* kRowsMark = "rows";
constexpr const char* kRowsWriterMark = "rows.writer";

bool hasRowCount(const StoreProgress& progress)
{
    const auto mark = progress.marks.find(kRowsWriterMark);
    return mark != progress.marks.end() && mark->second == progress.writer
           && progress.marks.contains(kRowsMark);
}

}  // namespace

SqlStore::SqlStore(std::shared_ptr<SqlConnection> connection, std::string name, SqlTables tables,
                   SqlStoreOptions options)
    : connection_(std::move(connection)),
      name_(std::move(name)),
      tables_(std::move(tables)),
      options_(std::move(options)),
      progress_(*connection_, {options_.schema, name_}, options_.progressSchema, options_.writer)
{
}

Status SqlStore::connect()
{
    bound_.clear();
    return rewriting_ ? Status{} : connection_->connect();
}

RefusedRows SqlStore::refusedRows()
{
    return {*connection_, progress_, tables_, options_.setsRowsAside.value_or(false)};
}

Result<CatalogTable> SqlStore::readCatalog(const SqlTable& table)
{
    return readCatalogTable(*connection_, {options_.schema, table.name, options_.quoted});
}

Result<TablePlan> SqlStore::plan(const SqlTable& table, const std::string& records,
                                 Clearing clearing)
{
    FS_TRY(const CatalogTable stored, readCatalog(table));
    // A changed job may want a table that the previous job never wrote: T_late, or T after a job
    // with several operators. Only the tables of SQL jobs lack the sink's own columns.
    const bool isLogOrSql = stored.column("offset") != nullptr || !table.hasPrimaryKey;
    const bool looksWritten =
        stored.column("_offset") != nullptr || (table.name == name_ && isLogOrSql);
    const bool predatesRecords = records.empty() && !progress_.known().empty() && looksWritten;
    const bool mayDelete = clearing == Clearing::kRows || clearing == Clearing::kEarlierJob;
    FS_TRY(const std::uint64_t added,
           mayDelete && stored.exists && stored.may("SELECT") && !table.hasPrimaryKey
               ? countAddedRows(stored)
               : std::uint64_t{0});
    return planTable(*connection_,
                     {table, stored, TableRecord(records, table.name), tables_.dialect()},
                     {clearing, options_.keepsExistingRows, predatesRecords, added});
}

// 0 unless all writers have counted their rows.
Result<std::uint64_t> SqlStore::countAddedRows(const CatalogTable& table)
{
    FS_TRY(const std::vector<std::string> texts, progress_.readWithCount(table.sql()));
    std::uint64_t own = 0;
    for (std::size_t i = 1; i < texts.size(); ++i) {
        const Result<StoreProgress> one = parseProgress(texts[i]);
        if (!one.ok() || !hasRowCount(*one) || one->marks.contains(kRefusedMark)) return 0;
        own += one->marks.at(kRowsMark);
    }
    const std::uint64_t all = texts.size() > 1 ? std::strtoull(texts[0].c_str(), nullptr, 10) : 0;
    return all - std::min(all, own);
}

// The count begins with a writer's first progress, so it lacks no row.
void SqlStore::countRows(Batches batches, StoreProgress& progress) const
{
    const SqlTable& table = bound_.front();
    if (table.hasPrimaryKey || (!progress_.known().empty() && !progress.marks.contains(kRowsMark)
                                && !hasCleared_))
        return;
    std::uint64_t& count = progress.marks[kRowsMark];
    progress.marks[kRowsWriterMark] = progress.writer;
    OutputRow row;
    for (const OutputBatch& batch : batches) {
        count += batch.rows;
        if (table.effect != RowEffect::kChanges) continue;
        for (OutputUnpacker rows(batch.packed); rows.next(row);)
            if (isRetraction(table.effect, row)) count -= 2;
    }
}

Result<std::string> SqlStore::preview(Clearing clearing)
{
    FS_TRY_STATUS(progress_.creation());
    FS_TRY_STATUS(refusedRows().creation());
    FS_TRY(const std::string records, progress_.readRecords());
    std::string deletions;
    for (const SqlTable& table : tables_.all()) {
        FS_TRY(const TablePlan planned, plan(table, records, clearing));
        if (!planned.deletions.empty())
            deletions += (deletions.empty() ? "" : ", ") + planned.deletions;
    }
    return deletions;
}

Status SqlStore::begin(Clearing clearing)
{
    bound_.clear();
    hasCleared_ = deletesRows(clearing);
    if (!rewriting_) FS_TRY_STATUS(connection_->beginTransaction());
    FS_TRY_STATUS(progress_.locate());
    FS_TRY(const std::string creation, progress_.creation());
    if (!creation.empty()) FS_TRY_STATUS(connection_->run({creation}));
    // `clearing` was decided for this progress, and not for a newer one.
    if (!progress_.known().empty()) FS_TRY_STATUS(progress_.replace(progress_.known()));
    if (const auto old = parseProgress(progress_.known());
        old.ok() && clearing == Clearing::kRows && old->marks.contains(kRefusedMark))
        options_.setsRowsAside = options_.setsRowsAside.value_or(true);
    FS_TRY(const std::string previous, progress_.readRecords());
    std::vector<TablePlan> plans;
    for (const SqlTable& table : tables_.all()) {
        FS_TRY(TablePlan planned, plan(table, previous, clearing));
        plans.push_back(std::move(planned));
    }
    // Blocks the other partitions before their rows are deleted.
    if (options_.partitioned && deletesRows(clearing))
        FS_TRY_STATUS(progress_.deleteAllPartitions());
    std::string records = previous;
    for (std::size_t i = 0; i < plans.size(); ++i) {
        FS_TRY_STATUS(connection_->runAll(plans[i].statements));
        FS_TRY(const CatalogTable stored, readCatalog(tables_.all()[i]));
        if (plans[i].createdByJob) plans[i].record.add(TableRecord::kCreated, stored.identity);
        FS_TRY_STATUS(bindTable(tables_.all()[i], stored, plans[i].record));
        records = plans[i].record.replaceIn(records);
    }
    FS_TRY_STATUS(progress_.writeRecords(records));
    if (deletesRows(clearing)) FS_TRY_STATUS(refusedRows().clear());
    if (rewriting_) return {};
    return connection_->runAll({{"COMMIT"}});
}

Status SqlStore::bindTables()
{
    if (!bound_.empty()) return {};
    FS_TRY_STATUS(progress_.locate());
    FS_TRY(std::string records, progress_.readRecords());
    FS_TRY(setup_, refusedRows().creation());
    std::vector<SqlTable> bound;
    for (const SqlTable& table : tables_.all()) {
        FS_TRY(const CatalogTable stored, readCatalog(table));
        TableRecord record(records, table.name);
        // The option was added after the job's first start. `resink` may be run without it.
        if (options_.keepsExistingRows && !record.has(TableRecord::kShared)) {
            if (record.empty()) record.add(TableRecord::kUnknown);
            record.add(TableRecord::kShared);
            records = record.replaceIn(records);
            FS_TRY_STATUS(progress_.writeRecords(records));
        }
        FS_TRY(bound.emplace_back(), bindTable(table, stored, record));
        if (rewriting_) FS_TRY_STATUS(refusedRows().checkForeignKeysAtOnce(bound.back()));
        // The publication is newer than the table, or the table is from an earlier release.
        for (const TableWithoutIdentity& one : stored.withoutReplicaIdentity)
            if (one.mayAlter && table.changesRows())
                setup_.push_back({fullReplicaIdentity(one.sql)});
    }
    bound_ = std::move(bound);
    return {};
}

// Any partition's mark counts, so that this writer's first row cannot hide the loss of the others'.
Status SqlStore::checkNotEmptied()
{
    for (std::size_t i = 0; i < bound_.size(); ++i) {
        const SqlTable::Target& target = bound_[i].target;
        if (!target.readable) continue;
        FS_TRY(const auto texts, progress_.readIfEmpty(target.sql, options_.partitioned));
        for (const std::string& text : texts)
            if (const auto one = parseProgress(text);
                one.ok() && (one->marks.contains(filledMark(i)) || isOccupied(*one)))
                return Error{
                    Errc::kGap,
                    "table " + target.sql + " has lost its rows: it was emptied: " + kResinkAdvice,
                    ErrorReason::kNeedsResink};
    }
    return {};
}

Status SqlStore::compare(StoreProgress& progress)
{
    if (!isOccupied(progress)) progress.marks.erase(kOccupiedMark);
    if (!hasRowCount(progress)) {
        progress.marks.erase(kRowsMark);
        progress.marks.erase(kRowsWriterMark);
    }
    FS_TRY_STATUS(bindTables());
    return checkNotEmptied();
}

Status SqlStore::markFilled(std::size_t table, const RowCounts& rows, StoreProgress& progress)
{
    const SqlTable::Target& target = bound_[table].target;
    const bool retracts = bound_[table].effect == RowEffect::kChanges;
    const std::string mark = retracts ? kOccupiedMark : filledMark(table);
    const bool wrote = rows.written > rows.refused;
    if (rows.deleted > 0 && !wrote) progress.marks.erase(mark);
    if (progress.marks.contains(mark) || !target.readable) return {};
    // The remaining rows may belong to another writer, which may delete them.
    const bool unchanged = rows.written + rows.deleted == 0;
    if (!wrote && (options_.partitioned || target.shared || (!retracts && unchanged))) return {};
    FS_TRY(const std::string one, connection_->run({"SELECT 1 FROM " + target.sql + " LIMIT 1"}));
    if (!one.empty()) progress.marks[mark] = retracts ? progress.writer : 1;
    return {};
}

Status SqlStore::writeRows(Batches batches, StoreProgress& progress, bool findsRefusedRows)
{
    if (!findsRefusedRows && !batches.empty() && connection_->appendsInBulk()
        && allowsBulkAppend(bound_.front(), tables_.dialect())) {
        FS_TRY_STATUS(connection_->appendRows(bound_.front(), batches));
        return markFilled(0, {BulkRows(bound_.front(), batches).left()}, progress);
    }
    const auto changes = tables_.changesOf(batches, bound_);
    for (std::size_t i = 0; i < bound_.size(); ++i) {
        RowCounts rows;
        for (const RowChange& change : changes[i])
            ++(change.action == RowChange::Action::kDelete ? rows.deleted : rows.written);
        if (findsRefusedRows) {
            FS_TRY(rows.refused, refusedRows().write(bound_[i], changes[i]));
        } else {
            FS_TRY_STATUS(connection_->runAll(tables_.statementsFor(bound_[i], changes[i])));
        }
        if (rows.refused > 0) progress.marks[kRefusedMark] += rows.refused;
        FS_TRY_STATUS(markFilled(i, rows, progress));
    }
    return {};
}

Status SqlStore::write(Batches batches, StoreProgress& progress, bool findsRefusedRows)
{
    if (progress.marks.contains(kOccupiedMark)) progress.marks[kOccupiedMark] = progress.writer;
    countRows(batches, progress);
    const auto marks = progress.marks;
    FS_TRY_STATUS(progress_.replace(progressText(progress)));
    FS_TRY_STATUS(connection_->runAll(setup_));
    if (!rewriting_) FS_TRY_STATUS(checkNotEmptied());
    FS_TRY_STATUS(writeRows(batches, progress, findsRefusedRows));
    return progress.marks == marks ? Status{} : progress_.replace(progressText(progress));
}

Status SqlStore::transact(Batches batches, StoreProgress& progress, bool findsRefusedRows)
{
    FS_TRY_STATUS(connection_->beginTransaction());
    // Otherwise a deferred constraint fails only at the commit, for no row in particular.
    if (findsRefusedRows && tables_.dialect().isPostgres)
        FS_TRY_STATUS(connection_->run({"SET CONSTRAINTS ALL IMMEDIATE"}));
    FS_TRY_STATUS(write(batches, progress, findsRefusedRows));
    return connection_->runAll({{"COMMIT"}});
}

Status SqlStore::commit(std::span<const OutputBatch> batches, StoreProgress& progress)
{
    FS_TRY_STATUS(bindTables());
    const std::string known = progress_.known();
    const auto marks = progress.marks;
    Status status =
        rewriting_ ? write(batches, progress, true) : transact(batches, progress, false);
    if (!status.ok() && !rewriting_ && connection_->refusal()) {
        // kGap: SQLite has rolled back already.
        if (Status undone = connection_->runAll({{"ROLLBACK"}});
            !undone.ok() && undone.error().code != Errc::kGap)
            return undone;
        progress_.rolledBackTo(known);
        progress.marks = marks;
        status = transact(batches, progress, true);
    }
    if (!status.ok()) return status;
    setup_.clear();
    hasCleared_ = false;
    return status;
}

Result<std::unique_ptr<Store>> SqlStore::joinRewrite(const std::string& writer)
{
    if (!rewriting_) {
        FS_TRY_STATUS(connect());
        FS_TRY_STATUS(connection_->beginTransaction());
        // Computing the next rows can take long.
        connection_->allowPauses();
        rewriting_ = true;
    }
    SqlStoreOptions options = options_;
    options.writer = writer;
    auto store = std::make_unique<SqlStore>(connection_, name_, tables_, std::move(options));
    store->rewriting_ = true;
    return {std::move(store)};
}

Status SqlStore::endRewrite(bool keep)
{
    rewriting_ = false;
    if (tables_.dialect().isPostgres)
        FS_TRY_STATUS(connection_->run({"SET CONSTRAINTS ALL IMMEDIATE"}));
    return connection_->runAll({{keep ? "COMMIT" : "ROLLBACK"}});
}

}  // namespace foreshard
