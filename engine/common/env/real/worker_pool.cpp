#include "engine/common/env/real/worker_pool.h"

#include "engine/common/env/real/helper_thread.h"

#include <algorithm>
#include <sched.h>
#include <system_error>

namespace foreshard {

std::size_t WorkerPool::defaultCount()
{
    constexpr std::size_t kCountMax = 16;
    cpu_set_t allowed;
    const std::size_t processors = ::sched_getaffinity(0, sizeof allowed, &allowed) == 0
                                       ? static_cast<std::size_t>(CPU_COUNT(&allowed))
                                       : std::thread::hardware_concurrency();
    return std::clamp<std::size_t>(processors, 1, kCountMax);
}

WorkerPool::WorkerPool(std::size_t count)
{
    FS_CHECK(count > 0);
    threads_.reserve(count);
    try {
        for (std::size_t i = 0; i < count; ++i)
            threads_.push_back(
                startHelperThread("fs-worker-" + std::to_string(i), [this] { work(); }));
    } catch (const std::system_error&) {
        stop();
        throw;
    }
}

WorkerPool::~WorkerPool() { stop(); }

void WorkerPool::stop()
{
    {
        const std::lock_guard lock(mutex_);
        stopping_ = true;
    }
    queued_.notify_all();
    for (std::thread& thread : threads_)
        thread.join();
}

void WorkerPool::run(Strand::Task task)
{
    {
        const std::lock_guard lock(mutex_);
        queue_.push_back(std::move(task));
    }
    queued_.notify_one();
}

void WorkerPool::cancel()
{
    std::unique_lock lock(mutex_);
    queue_.clear();
    idle_.wait(lock, [this] { return running_ == 0; });
}

void WorkerPool::work()
{
    std::unique_lock lock(mutex_);
    for (;;) {
        queued_.wait(lock, [this] { return stopping_ || !queue_.empty(); });
        if (stopping_) return;
        Strand::Task task = std::move(queue_.front());
        queue_.pop_front();
        ++running_;
        lock.unlock();
        task();
        task = nullptr;
        lock.lock();
        if (--running_ == 0) idle_.notify_all();
    }
}

}  // namespace foreshard
