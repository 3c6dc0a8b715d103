#pragma once
// WorkerPool is Workers on threads.
#include "engine/common/env/workers.h"

#include <condition_variable>
#include <deque>
#include <mutex>
#include <thread>
#include <vector>

namespace foreshard {

class WorkerPool final : public Workers {
public:
    // One for each processor that this process may use, up to 16.
    static std::size_t defaultCount();

    // std::system_error when the threads cannot start.
    explicit WorkerPool(std::size_t count = defaultCount());
    ~WorkerPool() override;
    WorkerPool(const WorkerPool&) = delete;
    WorkerPool& operator=(const WorkerPool&) = delete;

    std::size_t count() const override { return threads_.size(); }
    void run(Strand::Task task) override;
    void continueWith(Strand::Task next) override { next(); }
    void cancel() override;

private:
    void work();
    void stop();

    std::vector<std::thread> threads_;
    std::mutex mutex_;  // guards the rest
    std::condition_variable queued_;
    std::condition_variable idle_;
    std::deque<Strand::Task> queue_;
    std::size_t running_ = 0;
    bool stopping_ = false;
};

}  // namespace foreshard
