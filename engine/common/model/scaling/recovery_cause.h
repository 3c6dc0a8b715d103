#pragma once
// A new worker reports that its shards have recovered, but cannot know why it was started. The
// cluster's milestones tell. Pure.
#include "engine/common/model/status/snapshot.h"

#include <algorithm>
#include <optional>

namespace foreshard {

inline bool isFailure(const Milestone& one)
{
    return one.kind == MilestoneKind::kMachineFailure || one.kind == MilestoneKind::kWorkerFailure;
}

// The recovery, timed from the failure that caused it. Empty if the start was planned.
inline std::optional<RecoverySnapshot> attributed(RecoverySnapshot recovery,
                                                  const std::vector<Milestone>& milestones)
{
    constexpr WallMillis kClockSkewMs = 1000;
    if (recovery.cause == RestoreCause::kMove || recovery.cause == RestoreCause::kRestore)
        return recovery;
    for (auto one = milestones.rbegin(); one != milestones.rend(); ++one) {
        // A new engine finds a lost machine's node missing, but counts from its own start.
        if (recovery.cause != RestoreCause::kStart && one->kind != MilestoneKind::kMachineFailure)
            continue;
        if (recovery.wallMs < one->wallMs) continue;
        if (one->endedMs != 0 && recovery.wallMs > one->endedMs + kClockSkewMs) continue;
        if (std::ranges::count(one->partitions, partitionOfShard(recovery.shard)) == 0) continue;
        if (!isFailure(*one)) return std::nullopt;
        recovery.cause = one->kind == MilestoneKind::kMachineFailure ? RestoreCause::kNodeSilent
                                                                     : RestoreCause::kNodeKilled;
        recovery.totalMs = std::max(recovery.totalMs, recovery.wallMs - one->wallMs);
        recovery.detectMs = std::max<std::int64_t>(
            0, std::min(one->detectedMs - one->wallMs,
                        recovery.totalMs - recovery.loadMs - recovery.replayMs));
        recovery.loadMs =
            std::max(recovery.loadMs, recovery.totalMs - recovery.detectMs - recovery.replayMs);
        break;
    }
    return recovery;
}

}  // namespace foreshard
