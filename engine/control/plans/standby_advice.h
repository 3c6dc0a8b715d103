#pragma once
// StandbyAdvice says which shard needs a standby for the promise of the interval policy to hold: it
// would be away for longer if its node died, and no shorter interval helps. Of those that it has
// asked for it gives up the ones that are no longer needed. Pure.
#include "engine/common/base/time.h"
#include "engine/control/shards/recovery_forecast.h"
#include "engine/control/view/control_view.h"
#include "engine/common/model/command.h"
#include "engine/common/model/proposal.h"

#include <map>
#include <optional>
#include <set>
#include <string>

namespace foreshard {

class StandbyAdvice {
public:
    static constexpr Nanos kLasts = 2s;      // the need, before anything is said
    static constexpr Nanos kIdleFor = 5min;  // without need, before one is given up

    struct Advice {
        StandbyCommand command;
        std::string need;
        // How long the shard is away if its node dies: now, and with the advice taken.
        Nanos away{0};
        Nanos after{0};
    };

    StandbyAdvice(const ControlView& view, const LoadTracker& loads, const OwnershipCore& ownership)
        : view_(view), ownership_(ownership), forecast_(view, loads, ownership)
    {
    }

    // To be called about twice a second, while every shard runs.
    std::optional<Advice> look(Instant now);
    // The advice was taken by the planner itself, which may take it back.
    void taken(const StandbyCommand& command);
    // Has the shard what it is to have? A standby that still catches up is none.
    bool isDone(const StandbyCommand& command) const;
    // Whether the shard's recovery time is still about `away`, and still calls for the command.
    bool holds(Instant now, const StandbyCommand& command, Nanos away) const;
    // Adds the verdict, and whether it is a good one.
    void judge(Instant now, const StandbyCommand& command, ProposalSnapshot& shown) const;

private:
    std::optional<Advice> guard(const std::map<ShardId, RecoveryForecast::Away>& away) const;
    std::optional<Advice> release(Instant now,
                                  const std::map<ShardId, RecoveryForecast::Away>& away);

    const ControlView& view_;
    const OwnershipCore& ownership_;
    RecoveryForecast forecast_;
    std::set<ShardId> given_;  // standbys that were asked for here
    Instant looked_;
    std::optional<Instant> since_;  // a shard needs one
    std::optional<Instant> idle_;   // those that were given are not needed
};

}  // namespace foreshard
