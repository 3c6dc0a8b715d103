#pragma once
// The policy `target`. Unlike `promise`, it covers the loss of a partition's machine, and allows
// long intervals. It is stored as a promise whose `fixedMs` is the longest interval, so a machine
// or console of an earlier release reads it as a promise.
#include "engine/common/base/time.h"
#include "engine/common/model/assignment.h"

namespace foreshard {

inline constexpr Nanos kPromiseIntervalMax = 10s;

constexpr IntervalPolicySetting targetPolicy(std::uint32_t recoveryMs)
{
    return {PolicyKind::kPromise, kIntervalMsMax, recoveryMs};
}

constexpr bool isTargetPolicy(const IntervalPolicySetting& policy)
{
    return policy.kind == PolicyKind::kPromise && policy.fixedMs == kIntervalMsMax;
}

}  // namespace foreshard
