#pragma once
// Workers run the per-record work of an edge beside its strand. A task owns what it works on until
// it posts the result to a strand.
#include "engine/common/env/env.h"

#include <cstddef>

namespace foreshard {

class Workers {
public:
    virtual ~Workers() = default;

    // How many tasks run at the same time; at least 1.
    virtual std::size_t count() const = 0;
    // Tasks may run and finish in any order.
    virtual void run(Strand::Task task) = 0;
    // Called by a task as its last step: `next` should run where the task's data is in the cache.
    virtual void continueWith(Strand::Task next) = 0;
    // Drops the tasks that have not begun and waits for the others. Not called by a task.
    virtual void cancel() = 0;
};

// Workers as tasks of one strand, for simulations and tests. With `random`, each task is delayed by
// up to `delayMax`, so that tasks overtake each other as they do on threads.
class StrandWorkers final : public Workers {
public:
    explicit StrandWorkers(Strand& strand, std::size_t count = 1, Random* random = nullptr,
                           Nanos delayMax = Nanos{0})
        : strand_(strand), count_(count), random_(random), delayMax_(delayMax)
    {
    }

    std::size_t count() const override { return count_; }
    void run(Strand::Task task) override
    {
        if (random_ == nullptr) return strand_.post(lifetime_.guard(std::move(task)));
        const auto choices = static_cast<std::uint64_t>(delayMax_.count()) + 1;
        const Nanos delay{static_cast<std::int64_t>(random_->next() % choices)};
        strand_.postAfter(delay, lifetime_.guard(std::move(task)));
    }
    void continueWith(Strand::Task next) override { run(std::move(next)); }
    void cancel() override { lifetime_ = {}; }

private:
    Strand& strand_;
    std::size_t count_;
    Random* random_;
    Nanos delayMax_;
    Lifetime lifetime_;
};

}  // namespace foreshard
