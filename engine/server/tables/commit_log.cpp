#include "engine/server/tables/commit_log.h"

namespace foreshard {
namespace {

constexpr Nanos kAskTableWaiterEvery = 50ms;
// After a longer pause between two looks, the answer may have changed unseen.
constexpr Nanos kPauseBetweenLooksMax = 5s;
constexpr int kAmendAttemptsMax = 8;
constexpr char kUsingCommitLog[] = "another session is waiting for the commit log";

}  // namespace

Result<TableLock> acquireFor(std::timed_mutex& mutex, const char* holder, const MayWait& mayWait)
{
    TableLock lock(mutex, std::defer_lock);
    while (!lock.try_lock_until(std::chrono::system_clock::now() + kAskTableWaiterEvery))
        FS_TRY_STATUS(mayWait().during(holder));
    return lock;
}

Nanos SameAnswer::note(std::uint64_t answer)
{
    const TableClock::time_point now = TableClock::now();
    if (answer_ != answer || now - last_ > kPauseBetweenLooksMax) since_ = now;
    answer_ = answer;
    last_ = now;
    return now - since_;
}

Result<CommitRecord> newestCommit(TableStream& log)
{
    FS_TRY(const LogMessage last, log.newestOf(0));
    return CommitRecord::decode(last.bytes.empty() ? 0 : last.position + 1, last.bytes);
}

Moment CommitLog::latest() const
{
    const std::lock_guard lock(mutex_);
    return latest_;
}

std::vector<Moment> CommitLog::heldMoments() const
{
    const std::lock_guard lock(mutex_);
    std::vector<Moment> held;
    for (const auto& one : moments_)
        if (Moment moment = one.lock()) held.push_back(std::move(moment));
    return held;
}

void CommitLog::publish(CommitRecord record)
{
    const std::lock_guard lock(mutex_);
    latest_ = std::make_shared<const CommitRecord>(std::move(record));
    std::erase_if(moments_, [](const auto& one) { return one.expired(); });
    moments_.push_back(latest_);
}

Status CommitLog::fetch()
{
    const TableClock::time_point asked = TableClock::now();
    FS_TRY(CommitRecord record, newestCommit(*stream_));
    const Moment known = latest();
    // Once the shorter log is accepted, each table finds out whether it has lost rows.
    if (record.number < known->number && olderEnd_.note(known->number) < waits_.lostAfter)
        return Error{Errc::kUnavailable,
                     "the commit log is shorter than before, so the broker may have lost rows"};
    if (record.number != known->number || record.tables != known->tables) {
        // Its writer may not have synced it yet.
        if (record.number > 0) FS_TRY_STATUS(stream_->sync());
        publish(std::move(record));
    }
    olderEnd_ = {};
    askedAt_ = asked;
    return {};
}

Status CommitLog::refresh(const MayWait& mayWait)
{
    const TableClock::time_point called = TableClock::now();
    FS_TRY(const TableLock lock, acquireFor(streamMutex_, kUsingCommitLog, mayWait));
    return askedAt_ > called ? Status{} : fetch();
}

Result<Moment> CommitLog::now(const MayWait& mayWait)
{
    FS_TRY_STATUS(waits_.withRetries(mayWait, [&] { return refresh(mayWait); }));
    return latest();
}

Result<bool> CommitLog::amend(const Amendment& amendment, const MayWait& mayWait)
{
    FS_TRY(const TableLock lock, acquireFor(streamMutex_, kUsingCommitLog, mayWait));
    for (int attempt = 0; attempt < kAmendAttemptsMax; ++attempt) {
        CommitRecord next = *latest();
        if (!amendment(next)) return false;
        if (next.number == 0) FS_TRY_STATUS(stream_->create());
        const Bytes message = next.encode();
        FS_TRY(const std::size_t stored, stream_->append(next.number++, {&message, 1}, 0));
        if (stored == 1) {
            FS_TRY_STATUS(stream_->sync());
            publish(std::move(next));
            return true;
        }
        FS_TRY_STATUS(fetch());
    }
    return Error{Errc::kUnavailable, "other machines keep committing first"};
}

}  // namespace foreshard
