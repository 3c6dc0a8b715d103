#pragma once
// WorkerRole is what a worker's machine has told it of its partition. The main thread waits here
// while the worker is a guest. Any thread may call.
#include "engine/common/model/scaling/partition_table.h"

#include <condition_variable>
#include <functional>
#include <mutex>

namespace foreshard {

class WorkerRole {
public:
    using Watcher = std::function<void(const PartitionAssignment&)>;

    // False: the worker was the owner, and has been replaced.
    bool assign(const PartitionAssignment& row)
    {
        const std::lock_guard lock(mutex_);
        if (epoch_ != Epoch{} && (row.owner != machine_ || row.epoch != epoch_)) return false;
        row_ = row;
        if (watcher_) pass();
        return true;
    }
    // `watcher` gets the newest row, and every later one. Call once.
    void watch(std::string machine, Watcher watcher)
    {
        const std::lock_guard lock(mutex_);
        machine_ = std::move(machine);
        watcher_ = std::move(watcher);
        pass();
    }
    void shardsArrived()
    {
        const std::lock_guard lock(mutex_);
        hasShards_ = true;
        changed_.notify_all();
    }
    // Returns the epoch with which the worker owns the partition, or 0 after shardsArrived().
    Epoch await()
    {
        std::unique_lock lock(mutex_);
        changed_.wait(lock,
                      [this] { return epoch_ != Epoch{} || std::exchange(hasShards_, false); });
        return epoch_;
    }
    bool isGuest() const
    {
        const std::lock_guard lock(mutex_);
        return watcher_ && row_.guest(machine_) != nullptr;
    }

private:
    void pass()
    {
        watcher_(row_);
        if (row_.owner == machine_) epoch_ = row_.epoch;
        changed_.notify_all();
    }

    mutable std::mutex mutex_;
    std::condition_variable changed_;
    std::string machine_;
    Watcher watcher_;
    PartitionAssignment row_;
    Epoch epoch_;
    bool hasShards_ = false;
};

}  // namespace foreshard
