#pragma once
// QuotaStrand is another strand, with its processor time stretched to the container's CPU quota:
// under a quota of half a processor, 10 ms of work count as 20 ms. Loads that are measured on this
// strand are therefore shares of what the machine may use.
#include "engine/common/env/env.h"

#include <atomic>
#include <mutex>

namespace foreshard {

class QuotaStrand final : public Strand {
public:
    // Borrows `strand`.
    explicit QuotaStrand(Strand& strand) : strand_(strand) {}

    Instant now() const override { return strand_.now(); }
    WallMillis wallNow() const override { return strand_.wallNow(); }
    void post(Task task) override { strand_.post(std::move(task)); }
    void postAfter(Nanos delay, Task task) override { strand_.postAfter(delay, std::move(task)); }
    void spend(Nanos cost, bool busy) override;
    Nanos used() const override { return charge(share_); }

    // Call this regularly, because a quota can change.
    void readQuota();
    // Of one processor. Any thread.
    double share() const { return share_; }

private:
    Nanos charge(double share) const;

    Strand& strand_;
    std::atomic<double> share_{1};
    mutable std::mutex mutex_;
    mutable Nanos measured_{0};
    mutable Nanos charged_{0};
};

}  // namespace foreshard
