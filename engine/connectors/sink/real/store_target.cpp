#include "engine/connectors/sink/real/store_target.h"

#include "engine/common/base/timed_work.h"
#include "engine/common/env/real/helper_thread.h"
#include "engine/connectors/sink/store_session.h"
#include "engine/common/wire/output_codec.h"

#include <algorithm>
#include <condition_variable>
#include <deque>
#include <mutex>
#include <system_error>

namespace foreshard {
namespace {

using Clock = std::chrono::steady_clock;

constexpr Nanos kSlow = 2s;  // for one attempt; beyond that it is a problem
// Partitions start at different moments, so a shorter wait for another one is normal.
constexpr Nanos kQuietWait = 10s;
constexpr Nanos kLookEvery = 1s;
// The shards emit at almost the same moment, and the later ones would wait for a whole commit.
constexpr Nanos kGatherShards = 2ms;
constexpr Nanos kAgainMin = 20ms;
constexpr Nanos kAgainMax = 1s;
constexpr Nanos kEndPatience = 1s;
constexpr std::uint64_t kCommitBytes = 4U << 20U;  // of packed rows; one round may be more

// Between the strand and the thread.
struct Shared {
    std::mutex mutex;  // guards all below
    std::condition_variable changed;
    std::function<void()> tell;  // the strand of news; empty: the target is gone
    std::deque<std::vector<OutputBatch>> queue;  // of rounds
    std::uint64_t underWayBytes = 0;
    ShardFrames durable;
    std::uint64_t refusedRows = 0;
    std::vector<std::string> warnings;
    SinkStatus status;
    std::optional<Clock::time_point> busySince;
    std::optional<Error> failure;
    bool attempted = false;
    bool open = false;
    bool ended = false;  // the thread
};

struct Work {
    std::vector<OutputBatch> batches;
    std::uint64_t rows = 0;
    std::uint64_t bytes = 0;
};

void takeWork(Shared& shared, Work& work)
{
    for (; !shared.queue.empty() && work.bytes < kCommitBytes; shared.queue.pop_front()) {
        for (OutputBatch& batch : shared.queue.front()) {
            work.rows += batch.rows;
            work.bytes += batch.packed.size();
            work.batches.push_back(std::move(batch));
        }
    }
}

Status timedWrite(StoreSession& session, Work& work)
{
    const TimedWork timed(WorkKind::kSinks);
    return session.write(work.batches);
}

void serve(Shared& shared, StoreSession& session)
{
    std::unique_lock lock(shared.mutex);
    Work work;
    const Clock::time_point started = Clock::now();
    for (Nanos pause = kAgainMin; shared.tell;) {
        takeWork(shared, work);
        shared.busySince = Clock::now();
        lock.unlock();
        const Status status = timedWrite(session, work);
        lock.lock();
        shared.busySince.reset();
        shared.attempted = true;
        const bool waits = !status.ok() && status.error().code == Errc::kBusy;
        const bool quiet = status.ok() || (waits && Clock::now() - started < kQuietWait);
        shared.status.problem = quiet ? "" : status.error().message;
        shared.changed.notify_all();
        if (waits || (!status.ok() && status.error().code == Errc::kUnavailable)) {
            shared.changed.wait_for(lock, pause, [&] { return !shared.tell; });
            pause = std::min(2 * pause, kAgainMax);
            continue;
        }
        if (shared.tell) shared.tell();
        if (!status.ok()) {
            shared.failure = status.error();
            return;
        }
        shared.open = true;
        shared.durable = session.frames();
        shared.refusedRows = session.refusedRows();
        std::ranges::move(session.takeWarnings(), std::back_inserter(shared.warnings));
        shared.status.rows += work.rows;
        shared.status.bytes += work.bytes;
        shared.underWayBytes -= work.bytes;
        work = {};
        pause = kAgainMin;
        if (!shared.queue.empty()) continue;
        shared.changed.wait_for(lock, kLookEvery,
                                [&] { return !shared.tell || !shared.queue.empty(); });
        if (!shared.queue.empty() && shared.queue.front().front().roundStage != 0) continue;
        shared.changed.wait_for(lock, kGatherShards, [&] { return !shared.tell; });
    }
}

bool isSound(const OutputBatch& batch, std::size_t cells)
{
    OutputUnpacker rows(batch.packed);
    std::uint32_t count = 0;
    for (OutputRow row; rows.next(row); ++count)
        if (row.cells.size() != cells) return false;
    return rows.status().ok() && count == batch.rows && count > 0;
}

class StoreTarget final : public SinkTarget {
public:
    StoreTarget(Env& env, std::string name, MakeStore make, Events events, LogSink log)
        : env_(env),
          name_(std::move(name)),
          make_(std::move(make)),
          events_(std::move(events)),
          log_(std::move(log))
    {
    }

    ~StoreTarget() override
    {
        if (!thread_.joinable()) return;
        std::unique_lock lock(shared_->mutex);
        shared_->tell = nullptr;
        shared_->changed.notify_all();
        if (shared_->changed.wait_for(lock, kEndPatience, [this] { return shared_->ended; }))
            thread_.join();
        else
            thread_.detach();
    }

    Status start(const StreamDescription& description)
    {
        FS_TRY(std::unique_ptr<Store> store, make_(description.layout));
        auto session =
            std::make_shared<StoreSession>(std::move(store), description, env_.random.next() | 1U);
        columns_ = description.layout.cellLines();
        cells_ = description.layout.cells.size();
        shared_->status.stream = description.stream;
        shared_->tell = [&strand = env_.strand, task = lifetime_.guard([this] { onNews(); })] {
            strand.post(task);
        };
        try {
            thread_ = startHelperThread("fs-store",
                                        [shared = shared_, session = std::move(session)]() mutable {
                                            serve(*shared, *session);
                                            session.reset();
                                            const std::lock_guard lock(shared->mutex);
                                            shared->ended = true;
                                            shared->changed.notify_all();
                                        });
        } catch (const std::system_error& error) {
            return Error{Errc::kUnavailable, std::string("start its thread: ") + error.what()
                                                 + ": raise the limit (ulimit -u, -v)"};
        }
        return {};
    }

    void awaitFirstAttempt()
    {
        std::unique_lock lock(shared_->mutex);
        shared_->changed.wait_for(lock, kSlow, [this] { return shared_->attempted; });
    }

    const std::string& name() const override { return name_; }
    void describe(const StreamDescription& description) override
    {
        if (thread_.joinable()) return;
        if (const Status started = start(description); !started.ok()) fail(started.error());
    }
    bool isOpen() const override
    {
        const std::lock_guard lock(shared_->mutex);
        return shared_->open;
    }
    bool whole() const override { return isOpen(); }
    SinkStatus status() const override
    {
        const std::lock_guard lock(shared_->mutex);
        SinkStatus status = shared_->status;
        status.isSlow = status.problem.empty() && shared_->busySince
                        && Clock::now() - *shared_->busySince > kSlow;
        if (status.isSlow)
            status.problem =
                "no reply for several seconds: the server is unavailable or slow, or a lock is "
                "held: writing resumes automatically";
        return status;
    }
    std::string relief() const override { return name_ + " accepts rows again"; }
    const std::string& columns() const override { return columns_; }
    // Its description has bound it.
    Status bind(std::uint64_t /*stream*/, const std::string& /*columns*/) override { return {}; }

    FrameNo has(ShardId shard) const override
    {
        return std::max(frameOf(taken_, shard), durable(shard));
    }
    FrameNo durable(ShardId shard) const override
    {
        const std::lock_guard lock(shared_->mutex);
        return frameOf(shared_->durable, shard);
    }
    bool admits(ShardId shard, Epoch epoch) override
    {
        Epoch& newest = epochs_[shard];
        newest = std::max(newest, epoch);
        return epoch == newest;
    }
    void append(const OutputBatch& batch) override
    {
        if (!isSound(batch, cells_)) return;
        taken_[batch.shard] = batch.n;
        round_.push_back(batch);
    }
    void endRound() override
    {
        if (round_.empty()) return;
        const std::lock_guard lock(shared_->mutex);
        for (const OutputBatch& batch : round_)
            shared_->underWayBytes += batch.packed.size();
        shared_->queue.push_back(std::exchange(round_, {}));
        shared_->changed.notify_all();
    }
    std::uint64_t bytesUnderWay() const override
    {
        const std::lock_guard lock(shared_->mutex);
        return shared_->underWayBytes;
    }
    Status stillThere() override
    {
        const std::lock_guard lock(shared_->mutex);
        return shared_->failure ? *shared_->failure : Status{};
    }
    Status tick() override { return stillThere(); }

private:
    void fail(const Error& error) const { events_.onFailure(error.during("sink " + name_)); }
    void onNews()
    {
        if (const Status there = stillThere(); !there.ok()) return fail(there.error());
        logWarnings();
        events_.onDurable();
    }
    // Refused rows are reported whenever their number has doubled.
    void logWarnings()
    {
        std::unique_lock lock(shared_->mutex);
        const std::uint64_t refused = shared_->refusedRows;
        std::vector<std::string> warnings = std::exchange(shared_->warnings, {});
        lock.unlock();
        if (!log_) return;
        if (refused >= nextWarning_) {
            nextWarning_ = 2 * refused;
            warnings.push_back(refusedRowsNote(refused));
        }
        for (const std::string& warning : warnings)
            log_(LogLevel::kWarning, {LogTopic::kSink, "sink " + name_ + ": " + warning});
    }

    Env& env_;
    std::string name_;
    MakeStore make_;
    Events events_;
    LogSink log_;
    std::uint64_t nextWarning_ = 1;
    Lifetime lifetime_;
    std::string columns_;
    std::size_t cells_ = 0;
    ShardFrames taken_;
    std::vector<OutputBatch> round_;
    std::map<ShardId, Epoch> epochs_;
    std::shared_ptr<Shared> shared_ = std::make_shared<Shared>();
    std::thread thread_;
};

}  // namespace

Result<std::unique_ptr<SinkTarget>> openStoreTarget(
    Env& env, std::string name, MakeStore make, const std::optional<StreamDescription>& description,
    SinkTarget::Events events, LogSink log)
{
    const std::string task = "sink " + name;
    auto target = std::make_unique<StoreTarget>(env, std::move(name), std::move(make),
                                                std::move(events), std::move(log));
    if (description) {
        FS_TRY_STATUS(target->start(*description).during(task));
        target->awaitFirstAttempt();
        FS_TRY_STATUS(target->stillThere().during(task));
    }
    return {std::move(target)};
}

}  // namespace foreshard
