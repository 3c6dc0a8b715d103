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

Result<std::vector<Bytes>> messagesAfterMarks(const RowCodec& codec, const TableWrite& write)
{
    constexpr std::size_t kRowBytesMax = BrokerLog::kMessageBytesMax - WriteMark::kBytesMax;
    std::vector<Bytes> messages;
    messages.reserve(write.edits.size());
    for (const RowEdit& edit : write.edits)
        if (messages.emplace_back(codec.messageAfterMark(edit)).size() > kRowBytesMax)
            return Error{Errc::kBusy,
                         "a row has more than " + std::to_string(kRowBytesMax) + " bytes as JSON"}
                .withAdvice("shorten or divide its values");
    return messages;
}

std::vector<Bytes> nextMessages(const WriteMark& mark, std::span<const Bytes> left)
{
    const Bytes start = mark.text();
    std::vector<Bytes> next;
    for (std::size_t bytes = 0;
         next.size() < std::min(left.size(), kAppendedMessagesMax) && bytes < kAppendedBytesMax;)
        bytes += next.emplace_back(start + left[next.size()]).size();
    return next;
}

}  // namespace

struct PushedTable::Writing {
    const TableWrite& write;
    std::vector<Bytes> messages;
    std::optional<WriteMark> mark = {};  // of the run that has begun
    Clock::time_point progressAt = {};
};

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

Result<std::uint64_t> PushedTable::total(const MayWait& mayWait)
{
    FS_TRY(const Lock lock, acquire(mayWait));
    FS_TRY_STATUS(withRetries(mayWait, [this] { return findTail(); }));
    return tail_.total();
}

Result<sql::RowPages> PushedTable::read(const sql::WantedKeys& keys, const MayWait& mayWait)
{
    FS_TRY(const Lock lock, acquire(mayWait));
    FS_TRY_STATUS(withRetries(mayWait, [this] { return catchUp(); }));
    return rowsOfIndex(rows_, codec_.table(), keys);
}

Result<ViewSnapshot> PushedTable::snapshot(const MayWait& mayWait)
{
    FS_TRY(const Lock lock, acquire(mayWait));
    FS_TRY_STATUS(withRetries(mayWait, [this] { return catchUp(); }));
    return ViewSnapshot(std::bind_front(rowsOfIndex, rows_, codec_.table()));
}

Status PushedTable::findTail()
{
    FS_TRY(const std::uint64_t end, stream_->end());
    if (end == tail_.end) return {};
    FS_TRY(const Bytes last, end == 0 ? Bytes() : stream_->messageAt(end - 1));
    tail_ = {end, WriteMark::of(last)};
    return {};
}

Status PushedTable::catchUp()
{
    FS_TRY_STATUS(findTail());
    if (tail_.end < read_) {
        rows_ = {};
        read_ = 0;
        unfinished_ = {};
    }
    while (read_ < tail_.end) {
        FS_TRY(const std::vector<LogMessage> messages, stream_->read(read_));
        if (messages.empty()) return stillWriting();
        FS_TRY_STATUS(apply(messages));
        if (read_ > tail_.end) tail_ = {read_, WriteMark::of(messages.back().bytes)};
    }
    return {};
}

Status PushedTable::apply(const std::vector<LogMessage>& messages)
{
    if (rows_.bytes() > options_.bytesMax)
        return Error{Errc::kNoSpace, "the table needs more than "
                                         + std::to_string(options_.bytesMax) + " bytes of memory"}
            .withAdvice("raise --pg-view-memory, or read a materialized view of it");
    RowEdits edits;
    for (const LogMessage& message : messages) {
        FS_TRY(edits.emplace_back(), codec_.editOf(message.bytes));
    }
    sql::PageWriter changes;
    std::map<Bytes, Bytes> changed;  // by key
    const auto take = [&](RowEdit edit, bool isWhole) {
        if (!isWhole) return;
        if (!edit.after.empty()) changes.add(codec_.counted(edit.after, 1));
        if (!codec_.hasKey()) return;
        const auto [entry, isNew] =
            changed.try_emplace(codec_.keyOf(edit.after.empty() ? edit.before : edit.after));
        const Bytes old = isNew ? rowOf(entry->first) : entry->second;
        if (!old.empty()) changes.add(codec_.counted(old, -1));
        entry->second = std::move(edit.after);
    };
    for (std::size_t i = 0; i < edits.size(); ++i)
        unfinished_.add(read_++, WriteMark::of(messages[i].bytes), std::move(edits[i]), take);
    const sql::RowPages pages = changes.take();
    sql::RowIndex::Edit edit = rows_.prepare(sql::netRows(sql::rowsOfPages(pages)));
    rows_.commit(edit);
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

// No write with a key begins after a whole one, so only the key's newest message counts.
Result<std::uint64_t> PushedTable::editsUnderKey(const TableWrite& write)
{
    if (write.key == 0) return 0;
    FS_TRY(const LogMessage newest, stream_->newestOf(write.key));
    const WriteMark mark = WriteMark::of(newest.bytes);
    if (newest.position + 1 != mark.end) return 0;
    if (mark.write == write.id) return mark.end - mark.begin;
    return Error{Errc::kInvalid, "the idempotency key was already used for other rows"}.withAdvice(
        "use a new key for each write");
}

Result<std::uint64_t> PushedTable::storedEdits(const TableWrite& write, const MayWait& mayWait)
{
    if (write.key == 0) return 0;
    FS_TRY(const Lock lock, acquire(mayWait));
    return withRetries(mayWait, [&] { return editsUnderKey(write); });
}

// Finds where the write continues, or begins a new run. False: the write is already stored.
Result<bool> PushedTable::place(Writing& writing)
{
    FS_TRY_STATUS(codec_.hasKey() ? catchUp() : findTail());
    if (const std::optional<WriteMark>& begun = writing.mark) {
        // A new leader of the stream may report an old end.
        if (tail_.end < begun->begin) return stillWriting();
        if (tail_.end == begun->begin || tail_.mark == *begun) return tail_.end < begun->end;
        FS_TRY(const Bytes last,
               tail_.end > begun->end ? stream_->messageAt(begun->end - 1) : Bytes());
        if (WriteMark::of(last) == *begun) return false;
        writing.mark.reset();
    }
    FS_TRY(const std::uint64_t stored, editsUnderKey(writing.write));
    if (stored > 0) return false;
    if (!tail_.isWhole() && Clock::now() - tail_.since < options_.abandonedAfter)
        return stillWriting();
    if (codec_.hasKey() && !matches(writing.write.edits))
        return Error{Errc::kStale, "another session has changed the same rows"}.withAdvice(
            "repeat the transaction");
    const std::uint64_t count = writing.messages.size();
    writing.mark = {writing.write.id, tail_.end, tail_.end + count, tail_.total() + count};
    writing.progressAt = Clock::now();
    return true;
}

// Every append names the end of the stream. So a run has no other message in between, and a late
// message cannot follow the write that has displaced its run.
Status PushedTable::append(Writing& writing, const MayWait& mayWait)
{
    const WriteMark mark = writing.mark.value_or(WriteMark());
    while (tail_.end < mark.end) {
        FS_TRY_STATUS(mayWait());
        const std::vector<Bytes> next =
            nextMessages(mark, std::span(writing.messages).subspan(tail_.end - mark.begin));
        FS_TRY(const std::size_t count, stream_->append(tail_.end, next, writing.write.key));
        if (count > 0) tail_ = {tail_.end + count, mark, writing.progressAt = Clock::now()};
        if (count < next.size()) return stillWriting();
    }
    return {};
}

Result<std::uint64_t> PushedTable::write(const TableWrite& write, const MayWait& mayWait)
{
    if (write.edits.empty()) return total(mayWait);
    FS_TRY(std::vector<Bytes> messages, messagesAfterMarks(codec_, write));
    FS_TRY(const Lock lock, acquire(mayWait));
    Writing writing{write, std::move(messages)};
    // A write that has begun ignores a cancellation, so that the client learns its outcome.
    const MayWait mayContinue = [&]() -> Status {
        const bool persists = Clock::now() - writing.progressAt < options_.persistsFor;
        return writing.mark && persists ? Status{} : mayWait();
    };
    const Status written = withRetries(mayContinue, [&]() -> Status {
        FS_TRY(const bool isMissing, place(writing));
        // With a key, another machine may have stored the write after the tail was seen.
        return isMissing ? append(writing, mayContinue) : findTail();
    });
    if (written.ok()) return tail_.total();
    return writing.mark ? written.error().during("all rows or none are stored") : written.error();
}

}  // namespace foreshard
