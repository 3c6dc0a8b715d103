#include "engine/server/tables/pushed_table.h"

#include <algorithm>
#include <map>
#include <thread>

namespace foreshard {
namespace {

constexpr Nanos kAskTableWaiterEvery = 50ms;
constexpr std::size_t kAppendedMessagesMax = 1024;
constexpr std::size_t kAppendedBytesMax = 2U << 20U;

Error stillWriting() { return {Errc::kUnavailable, "another session is writing to the table"}; }

sql::RowPages rowsOfIndex(const sql::RowIndex& rows, const sql::Output& table,
                          const sql::WantedKeys& keys)
{
    if (!keys) return rows.pages();
    sql::PageWriter found;
    for (const Bytes& key : *keys)
        rows.find(table, key, found);
    return found.take();
}

Result<std::vector<Bytes>> messagesOf(const RowCodec& codec, const TableWrite& write)
{
    std::vector<Bytes> messages;
    messages.reserve(write.edits.size());
    for (const RowEdit& edit : write.edits) {
        const std::size_t left = write.edits.size() - messages.size() - 1;
        if (messages.emplace_back(codec.messageOf(edit, {write.id, edit.number, left})).size()
            > BrokerLog::kMessageBytesMax)
            return Error{Errc::kBusy, "a row has more than "
                                          + std::to_string(BrokerLog::kMessageBytesMax)
                                          + " bytes as JSON"}
                .withAdvice("shorten or divide its values");
    }
    return messages;
}

std::span<const Bytes> nextMessages(std::span<const Bytes> messages)
{
    std::size_t count = 0;
    for (std::size_t bytes = 0;
         count < std::min(messages.size(), kAppendedMessagesMax) && bytes < kAppendedBytesMax;)
        bytes += messages[count++].size();
    return messages.first(count);
}

}  // namespace

template <class Attempt>
auto PushedTable::withRetries(const MayWait& mayWait, Attempt attempt) const -> decltype(attempt())
{
    while (true) {
        auto outcome = attempt();
        if (outcome.ok() || outcome.error().code != Errc::kUnavailable) return outcome;
        if (const Status waited = mayWait(); !waited.ok())
            return waited.error().during(outcome.error().withoutAdvice().message);
        std::this_thread::sleep_for(options_.retryAfter);
    }
}

Result<PushedTable::Lock> PushedTable::acquire(const MayWait& mayWait)
{
    Lock lock(mutex_, std::defer_lock);
    while (!lock.try_lock_until(std::chrono::system_clock::now() + kAskTableWaiterEvery))
        FS_TRY_STATUS(mayWait().during(stillWriting().message));
    return lock;
}

Status PushedTable::create(const MayWait& mayWait)
{
    FS_TRY(const Lock lock, acquire(mayWait));
    return withRetries(mayWait, [this] { return stream_->create(); });
}

Result<std::uint64_t> PushedTable::end(const MayWait& mayWait)
{
    FS_TRY(const Lock lock, acquire(mayWait));
    return withRetries(mayWait, [this] { return stream_->end(); });
}

Result<sql::RowPages> PushedTable::read(const sql::WantedKeys& keys, const MayWait& mayWait)
{
    FS_TRY(const Lock lock, acquire(mayWait));
    FS_TRY_STATUS(withRetries(mayWait, [this] { return catchUp(0); }));
    return rowsOfIndex(rows_, codec_.table(), keys);
}

Result<ViewSnapshot> PushedTable::snapshot(const MayWait& mayWait)
{
    FS_TRY(const Lock lock, acquire(mayWait));
    FS_TRY_STATUS(withRetries(mayWait, [this] { return catchUp(0); }));
    return ViewSnapshot(std::bind_front(rowsOfIndex, rows_, codec_.table()));
}

// Stops only between two writes, so that a reader sees all rows of a statement or none.
Status PushedTable::catchUp(std::uint64_t ownWrite)
{
    FS_TRY(end_, stream_->end());
    if (end_ < applied_) {
        rows_ = {};
        applied_ = 0;
        newest_ = {};
    }
    const auto isBetweenWrites = [&] { return newest_.left == 0 || newest_.write == ownWrite; };
    while (applied_ < end_ || !isBetweenWrites()) {
        if (applied_ >= end_ && Clock::now() - appliedAt_ > options_.abandonedAfter) break;
        FS_TRY(const std::vector<LogMessage> messages, stream_->read(applied_));
        if (messages.empty()) return stillWriting();
        FS_TRY_STATUS(apply(messages));
    }
    end_ = applied_;
    return {};
}

Status PushedTable::apply(const std::vector<LogMessage>& messages)
{
    if (rows_.bytes() > options_.bytesMax)
        return Error{Errc::kNoSpace, "the table needs more than "
                                         + std::to_string(options_.bytesMax) + " bytes of memory"}
            .withAdvice("raise --pg-view-memory, or read a materialized view of it");
    sql::PageWriter changes;
    std::map<Bytes, Bytes> changed;  // by key
    for (const LogMessage& message : messages) {
        FS_TRY(RowEdit edit, codec_.editOf(message.bytes));
        if (!edit.after.empty()) changes.add(codec_.counted(edit.after, 1));
        if (!codec_.hasKey()) continue;
        const auto [entry, isNew] =
            changed.try_emplace(codec_.keyOf(edit.after.empty() ? edit.before : edit.after));
        const Bytes old = isNew ? rowOf(entry->first) : entry->second;
        if (!old.empty()) changes.add(codec_.counted(old, -1));
        entry->second = std::move(edit.after);
    }
    const sql::RowPages pages = changes.take();
    sql::RowIndex::Edit edit = rows_.prepare(sql::netRows(sql::rowsOfPages(pages)));
    rows_.commit(edit);
    applied_ += messages.size();
    newest_ = WriteMark::of(messages.back().bytes);
    appliedAt_ = Clock::now();
    return {};
}

Bytes PushedTable::rowOf(const Bytes& key) const
{
    sql::PageWriter found;
    rows_.find(codec_.table(), key, found);
    const sql::RowPages pages = found.take();
    const sql::CountedRows rows = sql::rowsOfPages(pages);
    return rows.empty() ? Bytes() : Bytes(rows.front().packed);
}

bool PushedTable::matches(std::span<const RowEdit> edits) const
{
    std::map<Bytes, BytesView> changed;  // by key
    return std::ranges::all_of(edits, [&](const RowEdit& edit) {
        const auto [entry, isNew] =
            changed.try_emplace(codec_.keyOf(edit.after.empty() ? edit.before : edit.after));
        const BytesView old = std::exchange(entry->second, edit.after);
        return isNew ? rowOf(entry->first) == edit.before : old == edit.before;
    });
}

// Without a key, searches the messages from `from` to end_.
Result<std::uint64_t> PushedTable::storedNumber(const TableWrite& write, std::uint64_t from)
{
    if (write.key != 0) {
        FS_TRY(const Bytes newest, stream_->newestOf(write.key));
        if (newest.empty() || WriteMark::of(newest).write == write.id)
            return WriteMark::of(newest).number;
        return Error{Errc::kInvalid, "the idempotency key was already used for other rows"}
            .withAdvice("use a new key for each write");
    }
    std::uint64_t number = 0;
    while (from < end_) {
        FS_TRY(const std::vector<LogMessage> messages, stream_->read(from));
        if (messages.empty()) return stillWriting();
        for (const LogMessage& message : messages)
            if (const WriteMark mark = WriteMark::of(message.bytes); mark.write == write.id)
                number = mark.number;
        from += messages.size();
    }
    return number;
}

Result<std::uint64_t> PushedTable::progressOf(const TableWrite& write, const MayWait& mayWait)
{
    if (write.key == 0) return 0;
    FS_TRY(const Lock lock, acquire(mayWait));
    return withRetries(mayWait, [&] { return storedNumber(write, end_); });
}

// Every append names the end of the stream as it was when the stored edits were counted and the
// others were checked. So a late message of an earlier attempt cannot be stored twice.
Result<std::uint64_t> PushedTable::write(const TableWrite& write, const MayWait& mayWait)
{
    FS_TRY(const std::vector<Bytes> messages, messagesOf(codec_, write));
    FS_TRY(const Lock lock, acquire(mayWait));
    std::size_t stored = 0;
    std::uint64_t doubtedFrom = UINT64_MAX;  // where an append without an acknowledgement began
    Clock::time_point storedAt;
    // A write that has begun ignores a cancellation, unless the broker stops responding.
    const MayWait mayContinue = [&]() -> Status {
        const bool hasBegun = doubtedFrom != UINT64_MAX;
        return hasBegun && Clock::now() - storedAt < options_.persistsFor ? Status{} : mayWait();
    };
    const auto attempt = [&]() -> Status {
        if (codec_.hasKey()) {
            FS_TRY_STATUS(catchUp(write.id));
        } else {
            FS_TRY(end_, stream_->end());
        }
        FS_TRY(const std::uint64_t number, storedNumber(write, doubtedFrom));
        while (stored < messages.size() && write.edits[stored].number <= number)
            ++stored;
        if (codec_.hasKey() && !matches(std::span(write.edits).subspan(stored)))
            return Error{stored == 0 ? Errc::kStale : Errc::kBusy,
                         "another session has changed the same rows"}
                .withAdvice("repeat the transaction");
        while (stored < messages.size()) {
            FS_TRY_STATUS(mayContinue());
            const std::span<const Bytes> next = nextMessages(std::span(messages).subspan(stored));
            if (std::exchange(doubtedFrom, end_) == UINT64_MAX) storedAt = Clock::now();
            FS_TRY(const std::size_t count, stream_->append(end_, next, write.key));
            if (count > 0) storedAt = Clock::now();
            stored += count;
            end_ += count;
            if (count < next.size()) return stillWriting();
        }
        return {};
    };
    const Status written = withRetries(mayContinue, attempt);
    if (written.ok()) return end_;
    if (written.error().code == Errc::kStale || doubtedFrom == UINT64_MAX) return written.error();
    return written.error().during("at least " + std::to_string(stored) + " of "
                                  + std::to_string(messages.size()) + " rows are stored");
}

}  // namespace foreshard
