#pragma once
// CommitLog is a machine's access to the commit log of the pushed tables. Appending a record is the
// commit point of a transaction. Any thread; calls block, and meanwhile ask `mayWait` whether to
// give up. kUnavailable is worth another try.
#include "engine/server/tables/table_stream.h"
#include "engine/server/views/view_store.h"

#include <chrono>
#include <mutex>
#include <thread>

namespace foreshard {

using TableClock = std::chrono::steady_clock;
using TableLock = std::unique_lock<std::timed_mutex>;

struct TableWaits {
    // A writer waits this long for an undecided write that makes no progress.
    Nanos abandonedAfter = 3s;
    Nanos retryAfter = 10ms;
    // How long a writer that may have committed ignores `mayWait`, to learn the outcome.
    Nanos persistsFor = 20s;
    // A new leader of a stream may report an old end. One that stays this long is a loss.
    Nanos lostAfter = 6s;

    // Repeats `attempt` while it fails with kUnavailable.
    template <class Attempt>
    auto withRetries(const MayWait& mayWait, Attempt attempt) const -> decltype(attempt())
    {
        while (true) {
            auto outcome = attempt();
            if (outcome.ok() || outcome.error().code != Errc::kUnavailable) return outcome;
            if (const Status waited = mayWait(); !waited.ok())
                return waited.error().during(outcome.error().withoutAdvice().message);
            std::this_thread::sleep_for(retryAfter);
        }
    }
};

// `holder` says who is being waited for.
Result<TableLock> acquireFor(std::timed_mutex& mutex, const char* holder, const MayWait& mayWait);

// Measures how long repeated looks at the broker have given the same answer.
class SameAnswer {
public:
    Nanos note(std::uint64_t answer);

private:
    std::optional<std::uint64_t> answer_;
    TableClock::time_point since_;
    TableClock::time_point last_;
};

Result<CommitRecord> newestCommit(TableStream& log);

class CommitLog {
public:
    // Changes the record, or returns false to leave the log as it is.
    using Amendment = std::function<bool(CommitRecord&)>;

    explicit CommitLog(std::unique_ptr<TableStream> stream, TableWaits waits = {})
        : waits_(waits), stream_(std::move(stream))
    {
    }

    const TableWaits& waits() const { return waits_; }
    // Has every commit that was acknowledged before the call. Tables keep their rows of a moment
    // while it is held. Retries by itself.
    Result<Moment> now(const MayWait& mayWait);
    // The newest record that this machine knows, and all that are still held. These never block.
    Moment latest() const;
    std::vector<Moment> heldMoments() const;

    Status refresh(const MayWait& mayWait);
    // Applies the amendment to latest(), and again to a newer record if another machine was faster.
    // Returns its last result. After an error other than a refusal, the record may be stored.
    Result<bool> amend(const Amendment& amendment, const MayWait& mayWait);

private:
    Status fetch();
    void publish(CommitRecord record);

    const TableWaits waits_;
    std::timed_mutex streamMutex_;  // guards the next three
    std::unique_ptr<TableStream> stream_;
    TableClock::time_point askedAt_;  // for latest_
    SameAnswer olderEnd_;
    mutable std::mutex mutex_;  // guards the rest
    Moment latest_ = std::make_shared<const CommitRecord>();
    std::vector<std::weak_ptr<const CommitRecord>> moments_{latest_};
};

}  // namespace foreshard
