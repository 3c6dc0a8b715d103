#include "engine/server/partition/worker/worker_start.h"

#include <thread>

namespace foreshard {

Status WorkerStart::run(const Actions& actions)
{
    std::unique_lock lock(mutex_);
    onRow_ = actions.assign;
    onRow_(core_.row());
    while (!core_.leads()) {
        const std::optional<WorkerCore::Next> next = core_.begin();
        if (!next) {
            changed_.wait(lock);
            continue;
        }
        lock.unlock();
        std::this_thread::sleep_for(next->delay);
        const Instant began = clock_.now();
        const Status status = actions.execute(next->step);
        const bool awaitsRepair = !status.ok() && actions.awaitsRepair();
        lock.lock();
        const WorkerCore::Reaction reaction =
            core_.finish({status, began, clock_.now(), awaitsRepair});
        lock.unlock();
        FS_TRY_STATUS(reaction.status);
        if (!reaction.warning.empty()) actions.warn(reaction.warning);
        if (reaction.isReadyToOwn) actions.reportReady();
        lock.lock();
    }
    return {};
}

bool WorkerStart::assign(const PartitionAssignment& row)
{
    const std::lock_guard lock(mutex_);
    if (!core_.assign(row)) return false;
    if (onRow_) onRow_(row);
    changed_.notify_all();
    return true;
}

void WorkerStart::shardsArrived()
{
    const std::lock_guard lock(mutex_);
    core_.shardsArrived(clock_.now());
    changed_.notify_all();
}

WorkerCore WorkerStart::state() const
{
    const std::lock_guard lock(mutex_);
    return core_;
}

}  // namespace foreshard
