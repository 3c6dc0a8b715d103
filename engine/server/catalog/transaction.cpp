#include "engine/server/catalog/transaction.h"

#include "engine/common/env/real/system_random.h"
#include "engine/server/tables/table_commit.h"

namespace foreshard::catalog {
namespace {

// For a row, its message and its index.
constexpr std::size_t kCopiesOfRow = 4;

bool hasStream(const JobCatalog& catalog, std::uint64_t stream)
{
    return std::ranges::count(catalog.objects, stream, &CatalogObject::stream) > 0;
}

}  // namespace

void Transaction::OwnRows::index(std::size_t first)
{
    if (first == 0) newest.clear();
    for (std::size_t i = first; table->codec().hasKey() && i < write.edits.size(); ++i) {
        const RowEdit& edit = write.edits[i];
        newest[table->codec().keyOf(edit.after.empty() ? edit.before : edit.after)] = i;
    }
}

Status Transaction::replay(JobCatalog& catalog) const
{
    for (const Step& step : steps_) {
        if (step.edit) FS_TRY_STATUS(step.edit(catalog));
        if (!step.edit && !hasStream(catalog, step.stream))
            return sql::withState(
                SqlState::kSerializationFailure,
                Error{Errc::kBusy, "another session has dropped or truncated a changed table"}
                    .withAdvice("repeat the transaction"));
    }
    return {};
}

Result<SharedJobCatalog> Transaction::draft(const MayWait& mayWait)
{
    FS_TRY(const SharedJobCatalog newest, cluster_.current(mayWait));
    if (std::exchange(base_, newest) != newest) draft_.reset();
    if (steps_.empty()) draft_ = base_;
    if (draft_) return draft_;
    JobCatalog catalog = *base_;
    FS_TRY_STATUS(replay(catalog));
    return draft_ = std::make_shared<const JobCatalog>(std::move(catalog));
}

Status Transaction::add(CatalogEdit edit, const MayWait& mayWait)
{
    FS_TRY(const SharedJobCatalog before, draft(mayWait));
    JobCatalog catalog = *before;
    FS_TRY_STATUS(edit(catalog));
    draft_ = std::make_shared<const JobCatalog>(std::move(catalog));
    steps_.push_back({.edit = std::move(edit), .bytes = steps_.empty() ? 0 : steps_.back().bytes});
    return {};
}

Status Transaction::add(const CatalogObject& table, TableWrite write)
{
    if (const auto own = rows_.find(table.stream);
        own != rows_.end() && (write.key != 0 || own->second.write.key != 0))
        return Error{Errc::kUnsupported,
                     "idempotency_key applies to one statement, but the transaction has several "
                     "for this table"}
            .withAdvice("send each in a message of its own");
    std::size_t bytes = steps_.empty() ? 0 : steps_.back().bytes;
    for (const RowEdit& edit : write.edits)
        bytes += sizeof(RowEdit) + kCopiesOfRow * (edit.before.size() + edit.after.size());
    FS_TRY_STATUS(reservation_.reserve(bytes).during("keep the rows of the transaction"));
    if (!rows_.contains(table.stream)) {
        FS_TRY(std::shared_ptr<PushedTable> open, cluster_.tableOf(table));
        const std::uint64_t id = write.key != 0 ? write.id : SystemRandom().next() | 1U;
        rows_.emplace(table.stream, OwnRows{std::move(open), {{}, id, write.key}});
    }
    OwnRows& own = rows_.at(table.stream);
    const std::size_t first = own.write.edits.size();
    std::ranges::move(write.edits, std::back_inserter(own.write.edits));
    own.index(first);
    steps_.push_back({{}, table.stream, first, bytes});
    return {};
}

bool Transaction::isNew(const CatalogObject& table) const
{
    return !steps_.empty() && !hasStream(*base_, table.stream);
}

Result<Moment> Transaction::moment(const MayWait& mayWait)
{
    if (moment_) return moment_;
    FS_TRY(const std::shared_ptr<CommitLog> log, cluster_.commitLog());
    FS_TRY(moment_, log->now(mayWait));
    return moment_;
}

Result<sql::RowPages> Transaction::read(const CatalogObject& table, const sql::WantedKeys& keys,
                                        const MayWait& mayWait)
{
    if (isNew(table)) return withOwnRows(table.stream, {}, keys);
    FS_TRY(const std::shared_ptr<PushedTable> stored, cluster_.tableOf(table));
    FS_TRY(const Moment at, moment(mayWait));
    FS_TRY(sql::RowPages rows, stored->read(at, keys, mayWait).during(base_->titleOf(table)));
    return withOwnRows(table.stream, std::move(rows), keys);
}

Result<ViewSnapshot> Transaction::snapshot(const CatalogObject& table, const MayWait& mayWait)
{
    ViewSnapshot rows;
    if (!isNew(table)) {
        FS_TRY(const std::shared_ptr<PushedTable> stored, cluster_.tableOf(table));
        FS_TRY(const Moment at, moment(mayWait));
        FS_TRY(rows, stored->snapshot(at, mayWait).during(base_->titleOf(table)));
    }
    return ViewSnapshot([this, rows, stream = table.stream](const sql::WantedKeys& keys) {
        return withOwnRows(stream, rows ? rows(keys) : sql::RowPages(), keys);
    });
}

sql::RowPages Transaction::withOwnRows(std::uint64_t stream, sql::RowPages committed,
                                       const sql::WantedKeys& keys) const
{
    const auto found = rows_.find(stream);
    if (found == rows_.end()) return committed;
    const OwnRows& own = found->second;
    const RowCodec& codec = own.table->codec();
    sql::PageWriter rows;
    const auto add = [&](const RowEdit& edit) {
        if (!edit.after.empty()) rows.add(codec.counted(edit.after, 1));
    };
    for (const sql::CountedRow& row : sql::rowsOfPages(committed))
        if (!codec.hasKey() || !own.newest.contains(codec.keyOf(row.packed))) rows.add(row);
    if (!codec.hasKey()) {
        std::ranges::for_each(own.write.edits, add);
    } else if (keys) {
        for (const Bytes& key : *keys)
            if (const auto place = own.newest.find(key); place != own.newest.end())
                add(own.write.edits[place->second]);
    } else {
        for (const auto& [key, place] : own.newest)
            add(own.write.edits[place]);
    }
    return rows.take();
}

std::uint64_t Transaction::writtenTotal(std::uint64_t stream) const
{
    const auto found = writtenTotals_.find(stream);
    return found == writtenTotals_.end() ? 0 : found->second;
}

void Transaction::rollBack(std::size_t mark)
{
    if (mark >= steps_.size()) return;
    for (; steps_.size() > mark; steps_.pop_back())
        if (const Step& step = steps_.back(); !step.edit)
            rows_.at(step.stream).write.edits.resize(step.editsBefore);
    std::erase_if(rows_, [this](const auto& one) {
        return std::ranges::count(steps_, one.first, &Step::stream) == 0;
    });
    for (auto& [stream, own] : rows_)
        own.index(0);
    draft_.reset();
    static_cast<void>(reservation_.reserve(steps_.empty() ? 0 : steps_.back().bytes));
}

bool Transaction::changesCatalog() const
{
    return std::ranges::any_of(steps_, [](const Step& step) { return step.edit != nullptr; });
}

// The catalog and the commit log cannot change together. Nobody sees the rows of a new table before
// the catalog has it, so that is the commit point of such rows.
Status Transaction::checkOneCommitPoint(const JobCatalog& catalog) const
{
    if (!changesCatalog()) return {};
    for (const CatalogObject& table : catalog.objects) {
        const auto own = rows_.find(table.stream);
        if (own == rows_.end() || own->second.write.edits.empty() || isNew(table)) continue;
        return Error{Errc::kUnsupported,
                     "the transaction is rolled back: it changes both the catalog and the rows of "
                     "the existing "
                         + catalog.titleOf(table)}
            .withAdvice(
                "send CREATE, ALTER, DROP and the TRUNCATE of a table without a key separately, "
                "or put COMMIT between them and the rows");
    }
    return {};
}

Status Transaction::storeRows(const JobCatalog& catalog, const MayWait& mayWait)
{
    std::vector<TableChange> changes;
    for (const CatalogObject& table : catalog.objects) {
        const auto own = rows_.find(table.stream);
        if (table.stream == 0 || (!isNew(table) && own == rows_.end())) continue;
        const std::string title = catalog.titleOf(table);
        FS_TRY(const std::shared_ptr<PushedTable> rows, cluster_.tableOf(table));
        if (isNew(table)) FS_TRY_STATUS(rows->create(mayWait).during("create " + title));
        if (own == rows_.end()) continue;
        if (!own->second.write.edits.empty()) {
            changes.push_back({own->second.table.get(), &own->second.write, title});
        } else {
            FS_TRY(writtenTotals_[table.stream], rows->total(mayWait).during("write to " + title));
        }
    }
    if (changes.empty()) return {};
    FS_TRY_STATUS(cluster_.awaitCurrentFormat("rows cannot be written", mayWait));
    FS_TRY(const std::shared_ptr<CommitLog> log, cluster_.commitLog());
    const auto tag = static_cast<std::uint32_t>(SystemRandom().next() | 1U);
    FS_TRY(const auto totals, commitChanges(*log, std::move(changes), tag, mayWait));
    for (const auto& [stream, total] : totals)
        writtenTotals_[stream] = total;
    return {};
}

Status Transaction::storeCatalog(const MayWait& mayWait)
{
    const auto edit = [&](JobCatalog& catalog) -> Status {
        FS_TRY_STATUS(replay(catalog));
        for (CatalogObject& object : catalog.objects) {
            for (std::size_t i = 0; object.job.since == 0 && i < object.job.streams.size(); ++i) {
                std::uint64_t& end = object.job.backfill.emplace_back();
                if (object.job.streams[i] == 0) continue;
                const auto table = std::ranges::find(catalog.objects, object.job.streams[i],
                                                     &CatalogObject::stream);
                FS_CHECK(table != catalog.objects.end());
                FS_TRY(const std::shared_ptr<PushedTable> rows, cluster_.tableOf(*table));
                FS_TRY(end, rows->total(mayWait));
            }
        }
        return {};
    };
    return cluster_.commit(edit, actor_, mayWait);
}

Status Transaction::commit(const MayWait& mayWait)
{
    releaseMoment();
    if (steps_.empty()) return {};
    FS_TRY(const SharedJobCatalog catalog, draft(mayWait));
    FS_TRY_STATUS(checkOneCommitPoint(*catalog));
    Status status = storeRows(*catalog, mayWait);
    if (changesCatalog() && status.ok())
        status = storeCatalog(mayWait);
    else if (changesCatalog() && isUnknownOutcome(status.error()))
        status = Error{Errc::kUnavailable,
                       "the transaction is rolled back: the broker has not confirmed the rows of "
                       "its new tables"}
                     .withAdvice("check that most NATS servers are running, and repeat it");
    if (status.ok()) return {};
    const Error& error = status.error();
    // A draft that the leader has not confirmed may still be committed, and needs its streams.
    for (const CatalogObject& table : catalog->objects)
        if (table.stream != 0 && isNew(table) && !isUnknownOutcome(error))
            if (const auto streams = cluster_.streams(); streams.ok())
                static_cast<void>((*streams)->remove(table.stream));
    return error.code == Errc::kStale ? sql::withState(SqlState::kSerializationFailure, error)
                                      : error;
}

}  // namespace foreshard::catalog
