#include "engine/common/env/real/quota_strand.h"

#include "engine/common/env/real/cgroup_limits.h"

#include <algorithm>

namespace foreshard {

// A quota does not prolong a wait.
void QuotaStrand::spend(Nanos cost, bool busy)
{
    charge(share_);
    strand_.spend(cost, busy);
    if (!busy) charge(1);
}

void QuotaStrand::readQuota() { share_ = std::min(1.0, cgroupCpuLimit()); }

Nanos QuotaStrand::charge(double share) const
{
    const std::lock_guard lock(mutex_);
    const Nanos measured = std::max(measured_, strand_.used());
    charged_ += duration_cast<Nanos>((measured - std::exchange(measured_, measured)) / share);
    return charged_;
}

}  // namespace foreshard
