#include "engine/control/plans/promise_watch.h"

#include "engine/common/model/scaling/recovery_target.h"
#include "engine/control/view/failover_model.h"

#include <algorithm>
#include <cstdio>
#include <utility>

namespace foreshard {
namespace {

std::string seconds(Nanos time)
{
    char text[32];
    std::snprintf(text, sizeof text, "%.1f s", toSeconds(time));
    return text;
}

}  // namespace

void PromiseWatch::step(Instant now, Effects& effects)
{
    if (now - looked_ < kLookEvery) return;
    looked_ = now;
    const IntervalPolicySetting& policy = view_.assignment.policy;
    const Nanos promised = std::chrono::milliseconds(policy.backWithinMs);
    const std::map<ShardId, RecoveryForecast::Away> away = forecast_.all(now);
    const auto longest = std::max_element(
        away.begin(), away.end(),
        [](const auto& a, const auto& b) { return a.second.time < b.second.time; });
    const bool broken = policy.kind == PolicyKind::kPromise && longest != away.end()
                        && longest->second.time > promised;
    if (std::exchange(broken_, broken) != broken) since_ = now;
    if (now - since_ < kLasts) return;
    if (!broken) {
        if (std::exchange(told_, false))
            effects.say(EventSeverity::kInfo, EventCode::kRecoveryTargetMet,
                        "every shard meets the recovery target again");
        return;
    }
    // No move helps then, and only the next restore changes the estimate.
    const bool failsOver = loads_.failover() != nullptr && isTargetPolicy(policy);
    const bool restoresAreSlow = !failsOver && loads_.restoreTime() > promised;
    if (told_ && (restoresAreSlow || now - said_ < kSaidAgain)) return;
    told_ = true;
    said_ = now;
    if (failsOver)
        return effects.say(EventSeverity::kWarning, EventCode::kRecoveryTargetMissed,
                           "the loss of its machine would pause it for "
                               + seconds(longest->second.time) + ", of which "
                               + seconds(loads_.failover()->restoreTime())
                               + " are for fetching its state and input; the target is "
                               + seconds(promised)
                               + ": set standby = \"all\", add partitions and machines, or raise "
                                 "the target");
    if (restoresAreSlow)
        return effects.say(EventSeverity::kWarning, EventCode::kRecoveryTargetMissed,
                           "recent restores took " + seconds(loads_.restoreTime())
                               + " before any replay; the target is " + seconds(promised)
                               + ": check the checkpoint storage, or raise the target");
    const ShardId shard = longest->first;
    effects.say(EventSeverity::kWarning, EventCode::kRecoveryTargetMissed,
                nameOf(shard) + " would take " + seconds(longest->second.time) + " to recover if "
                    + nameOf(view_.owner(shard)->node) + " failed now; the target is "
                    + seconds(promised) + ": its backlog is "
                    + seconds(Nanos{loads_.of(shard).tick.backlog * 1000LL})
                    + ": move or split shards, add nodes, or add a standby");
}

}  // namespace foreshard
