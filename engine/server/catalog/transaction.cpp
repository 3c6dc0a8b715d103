#include "engine/server/catalog/transaction.h"

#include "engine/common/env/real/system_random.h"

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

// New tables come first, because nobody sees them yet, and then those whose keys can conflict.
Status Transaction::storeRows(const JobCatalog& catalog, bool& hasChanged, const MayWait& mayWait)
{
    std::multimap<int, const CatalogObject*> tables;
    for (const CatalogObject& table : catalog.objects)
        if (table.stream != 0 && (isNew(table) || rows_.contains(table.stream)))
            tables.emplace(isNew(table) ? 0 : shapeOf(table).primaryKey.empty() ? 2 : 1, &table);
    // Once one table has changed, a cancellation would leave a part of the transaction.
    auto persistsUntil = std::chrono::steady_clock::time_point::min();
    const MayWait mayContinue = [&] {
        return std::chrono::steady_clock::now() < persistsUntil ? Status{} : mayWait();
    };
    for (const auto& [rank, table] : tables) {
        FS_TRY(const std::shared_ptr<PushedTable> rows, cluster_.tableOf(*table));
        const std::string task = "write to " + catalog.titleOf(*table);
        if (isNew(*table)) FS_TRY_STATUS(rows->create(mayWait).during(task));
        if (!rows_.contains(table->stream)) continue;
        FS_TRY(writtenTotals_[table->stream],
               rows->write(rows_.at(table->stream).write, mayContinue).during(task));
        hasChanged = hasChanged || !isNew(*table);
        if (hasChanged)
            persistsUntil = std::chrono::steady_clock::now() + PushedTable::Options().persistsFor;
    }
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
    const auto isEdit = [](const Step& step) { return step.edit != nullptr; };
    return std::ranges::any_of(steps_, isEdit) ? cluster_.commit(edit, actor_, mayWait) : Status{};
}

Status Transaction::commit(const MayWait& mayWait)
{
    if (steps_.empty()) return {};
    FS_TRY(const SharedJobCatalog catalog, draft(mayWait));
    bool hasChanged = false;
    Status status = storeRows(*catalog, hasChanged, mayWait);
    const bool isOffered = status.ok();
    if (status.ok()) status = storeCatalog(mayWait);
    if (status.ok()) return {};
    Error error = status.error();
    // A draft that the leader has not confirmed may still be committed, and needs its streams.
    const bool isInDoubt = isOffered && (error.code == Errc::kTimeout || error.code == Errc::kIo);
    for (const CatalogObject& table : catalog->objects)
        if (table.stream != 0 && isNew(table) && !isInDoubt)
            if (const auto streams = cluster_.streams(); streams.ok())
                static_cast<void>((*streams)->remove(table.stream));
    if (!hasChanged)
        return error.code == Errc::kStale ? sql::withState(SqlState::kSerializationFailure, error)
                                          : error;
    // A client repeats a transaction after a serialization failure, which would store rows twice.
    return Error{error.code == Errc::kIo ? Errc::kIo : Errc::kUnavailable,
                 "the transaction is stored only in part: " + error.withoutAdvice().message}
        .withAdvice("check which tables have its rows");
}

}  // namespace foreshard::catalog
