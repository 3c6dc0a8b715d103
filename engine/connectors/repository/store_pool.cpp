#include "engine/connectors/repository/store_pool.h"

#include "engine/common/env/real/system_random.h"
#include "engine/connectors/repository/backoff.h"
#include "engine/common/env/real/background_priority.h"
#include "engine/common/env/real/helper_thread.h"

#include <algorithm>
#include <condition_variable>
#include <deque>
#include <mutex>
#include <set>
#include <system_error>
#include <thread>
#include <utility>

namespace foreshard {
namespace {

using Clock = std::chrono::steady_clock;

constexpr std::size_t kPutThreads = 6;
constexpr std::size_t kWorkThreads = 4;
constexpr Nanos kSpareThreadLife = 1s;  // without a task; the first thread of each kind stays
constexpr std::size_t kIdleMax = 6;  // connections that are kept for readers
// What may wait to be put. While nothing gets through, puts whose owners are gone would pile up;
// else these are the states of shards that are saved together.
constexpr std::size_t kWaitingMax = 1U << 18U;
constexpr std::uint64_t kWaitingBytesMax = 4ULL << 30U;
constexpr std::uint64_t kStuckBytesMax = 256ULL << 20U;
constexpr Nanos kPauseMax = 500ms;
constexpr Nanos kRefusedPauseMax = 5s;
constexpr int kPermanentRefusalsMax = 3;  // in a row
// So long a failed reading answers for the next ones: a row of them waits once, not once each.
constexpr Nanos kFailureCounts = 300ms;
// For threads that are in a call at the end; one that takes longer is left behind.
constexpr Nanos kEndPatience = 3s;

class StorePool final : public Repository, public std::enable_shared_from_this<StorePool> {
public:
    StorePool(std::string place, MakeStore make) : place_(std::move(place)), make_(std::move(make))
    {
    }

    // False: there are too many threads.
    bool start()
    {
        std::unique_lock lock(mutex_);
        startThread(putters_, 0, lock);
        startThread(workers_, 0, lock);
        return !putters_.running.empty() && !workers_.running.empty();
    }

    // Afterwards nothing is posted to any strand.
    void end()
    {
        std::unique_lock lock(mutex_);
        ending_ = true;
        for (std::condition_variable* wake : {&putters_.wake, &workers_.wake, &ends_})
            wake->notify_all();
        const bool all = ends_.wait_for(lock, kEndPatience, [this] {
            return putters_.running.empty() && workers_.running.empty();
        });
        lock.unlock();
        for (Threads* group : {&putters_, &workers_})
            for (std::thread& thread : group->slots)
                if (thread.joinable()) all ? thread.join() : thread.detach();
    }

    void put(const std::string& name, Pieces data, Strand& strand, File::Done done) override
    {
        const std::lock_guard lock(mutex_);
        const std::uint64_t most = stuck().empty() ? kWaitingBytesMax : kStuckBytesMax;
        if (puts_.size() >= kWaitingMax || waitingBytes_ >= most) {
            const Error full =
                unavailable("too many pending writes: the repository is unavailable or too slow");
            return strand.post([done = std::move(done), full] { done(full); });
        }
        waitingBytes_ += sizeOf(data);
        puts_.push_back({name, std::move(data), &strand, std::move(done)});
        putters_.wake.notify_one();
    }

    Result<Bytes> get(const std::string& name) override
    {
        return read<Bytes>([&name](ObjectStore& store) { return store.get(name); });
    }

    Result<std::vector<std::string>> list() override
    {
        using Names = std::vector<std::string>;
        FS_TRY(Names names, read<Names>([](ObjectStore& store) { return store.list(); }));
        std::sort(names.begin(), names.end());
        names.erase(std::unique(names.begin(), names.end()), names.end());
        return names;
    }

    Status remove(const std::string& name) override
    {
        std::unique_ptr<ObjectStore> store = borrow();
        const Status status = store->remove(name);
        if (!status.ok()) return unavailable(status.error().message);
        giveBack(std::move(store));
        return {};
    }

    void workLater(std::function<Disk::Then(Repository&)> work, Strand& strand) override
    {
        const std::lock_guard lock(mutex_);
        work_.emplace_back(std::move(work), &strand);
        workers_.wake.notify_one();
    }

    std::string trouble() const override
    {
        const std::lock_guard lock(mutex_);
        return stuck().empty() ? unread_ : stuck();
    }

private:
    struct Put {
        std::string name;
        Pieces data;
        Strand* strand = nullptr;
        File::Done done;
    };

    struct Threads {
        explicit Threads(std::size_t most) : slots(most) {}

        std::vector<std::thread> slots;
        std::set<std::size_t> running;
        std::set<std::size_t> starting;
        std::size_t waiting = 0;
        std::condition_variable wake;
    };

    // Releases the lock meanwhile: no thread can start while a library such as LibTorch is opened.
    void startThread(Threads& group, std::size_t slot, std::unique_lock<std::mutex>& lock)
    {
        const auto serve = [self = shared_from_this(), &group, slot] {
            // The other threads inherit the priority.
            if (&group == &self->putters_ && slot == 0) useBackgroundPriority();
            &group == &self->putters_ ? self->servePuts(slot) : self->serveWork(slot);
            const std::lock_guard ending(self->mutex_);
            group.running.erase(slot);
            self->ends_.notify_all();
        };
        std::thread thread = std::move(group.slots[slot]);
        group.running.insert(slot);
        group.starting.insert(slot);
        lock.unlock();
        if (thread.joinable()) thread.join();
        try {
            thread = startHelperThread("fs-repository", serve);
        } catch (const std::system_error&) {
            thread = {};  // the running threads serve the queue
        }
        lock.lock();
        group.starting.erase(slot);
        if (!thread.joinable()) group.running.erase(slot);
        if (thread.joinable() && ending_) thread.detach();
        if (!ending_) group.slots[slot] = std::move(thread);
    }

    // A thread calls this before each task, so that the pool's users never start a thread.
    void keepSpareThread(Threads& group, std::unique_lock<std::mutex>& lock)
    {
        for (std::size_t slot = 0; group.waiting == 0 && slot < group.slots.size(); ++slot)
            if (!group.running.contains(slot) && !group.starting.contains(slot))
                return startThread(group, slot, lock);
    }

    // False: the thread is to end.
    template <class Queue>
    bool awaitTask(Threads& group, std::size_t slot, const Queue& queue,
                   std::unique_lock<std::mutex>& lock)
    {
        const auto isDue = [&] { return ending_ || !queue.empty(); };
        ++group.waiting;
        // The last waiting thread stays, because nothing else would notice a new task.
        if (slot == 0
            || (!group.wake.wait_for(lock, kSpareThreadLife, isDue) && group.waiting == 1))
            group.wake.wait(lock, isDue);
        --group.waiting;
        return !ending_ && !queue.empty();
    }

    Error unavailable(const std::string& why) const
    {
        return {Errc::kUnavailable, place_ + ": " + why};
    }

    // REQUIRES: the lock.
    std::string stuck() const
    {
        for (const std::string& why : stuck_)
            if (!why.empty()) return why;
        return {};
    }

    template <class T>
    Result<T> read(const std::function<Result<T>(ObjectStore&)>& call)
    {
        if (const std::lock_guard lock(mutex_); !unread_.empty() && Clock::now() < unreadUntil_)
            return Error{Errc::kUnavailable, unread_};
        const auto answered = [](const Result<T>& result) {
            return result.ok() || result.error().code == Errc::kNotFound
                   || result.error().code == Errc::kCorrupt;
        };
        std::unique_ptr<ObjectStore> store = borrow();
        const Clock::time_point began = Clock::now();
        Result<T> result = call(*store);
        // A kept connection may have ended long ago.
        if (!answered(result) && Clock::now() - began < kFailureCounts) result = call(*store);
        giveBack(std::move(store));
        const std::lock_guard lock(mutex_);
        if (answered(result)) {
            unread_.clear();
            return std::move(result).during(place_);
        }
        unread_ = unavailable(result.error().message).message;
        unreadUntil_ = Clock::now() + kFailureCounts;
        return Error{Errc::kUnavailable, unread_};
    }

    std::unique_ptr<ObjectStore> borrow()
    {
        const std::lock_guard lock(mutex_);
        if (idle_.empty()) return make_(ending_);
        std::unique_ptr<ObjectStore> store = std::move(idle_.back());
        idle_.pop_back();
        return store;
    }

    void giveBack(std::unique_ptr<ObjectStore> store)
    {
        const std::lock_guard lock(mutex_);
        if (idle_.size() < kIdleMax) idle_.push_back(std::move(store));
    }

    void servePuts(std::size_t thread)
    {
        std::unique_ptr<ObjectStore> store = borrow();
        std::unique_lock lock(mutex_);
        while (awaitTask(putters_, thread, puts_, lock)) {
            Put put = std::move(puts_.front());
            puts_.pop_front();
            keepSpareThread(putters_, lock);
            const Status status = putWithRetries(*store, put, stuck_[thread], lock);
            if (ending_) return;
            // Where nobody reads any more, nothing else would say that it is back.
            if (!std::exchange(stuck_[thread], {}).empty()) unread_.clear();
            waitingBytes_ -= sizeOf(put.data);
            put.strand->post([done = std::move(put.done), status] { done(status); });
        }
        lock.unlock();
        giveBack(std::move(store));
    }

    // Returns when the put has succeeded or cannot succeed, or when the pool ends.
    Status putWithRetries(ObjectStore& store, const Put& put, std::string& why,
                          std::unique_lock<std::mutex>& lock)
    {
        int refusals = 0;
        for (Backoff backoff(random_);;) {
            lock.unlock();
            Status status = store.put(put.name, put.data);
            lock.lock();
            if (ending_ || status.ok()) return status;
            const Errc code = status.error().code;
            refusals = code == Errc::kUnsupported ? refusals + 1 : 0;
            if (refusals == kPermanentRefusalsMax) return status.during(place_);
            why = unavailable(status.error().message).message;
            const Nanos pause = backoff.next(code == Errc::kBusy ? kRefusedPauseMax : kPauseMax);
            if (ends_.wait_for(lock, pause, [this] { return ending_.load(); })) return status;
        }
    }

    void serveWork(std::size_t thread)
    {
        std::unique_lock lock(mutex_);
        while (awaitTask(workers_, thread, work_, lock)) {
            const auto [work, strand] = std::move(work_.front());
            work_.pop_front();
            keepSpareThread(workers_, lock);
            lock.unlock();
            Disk::Then then = work(*this);
            lock.lock();
            if (!ending_) strand->post(std::move(then));
        }
    }

    const std::string place_;
    const MakeStore make_;
    SystemRandom random_;

    mutable std::mutex mutex_;  // guards all below it
    std::atomic<bool> ending_ = false;
    Threads putters_{kPutThreads};
    Threads workers_{kWorkThreads};
    std::condition_variable ends_;
    std::deque<Put> puts_;
    std::uint64_t waitingBytes_ = 0;  // of those, and of what is under way
    std::deque<std::pair<std::function<Disk::Then(Repository&)>, Strand*>> work_;
    std::vector<std::unique_ptr<ObjectStore>> idle_;
    std::array<std::string, kPutThreads> stuck_;  // why each thread tries again
    std::string unread_;                          // why the last reading has failed
    Clock::time_point unreadUntil_;
};

}  // namespace

Result<std::shared_ptr<Repository>> poolOf(std::string place, MakeStore make)
{
    // Its threads own it too, since one may outlive the last user in a call that hangs.
    const auto pool = std::make_shared<StorePool>(std::move(place), std::move(make));
    std::shared_ptr<Repository> used(pool.get(), [pool](Repository*) { pool->end(); });
    if (!pool->start()) {
        return Error{Errc::kIo,
                     "open the repository: no thread can be started: raise the limit (ulimit -u)"};
    }
    return used;
}

}  // namespace foreshard
