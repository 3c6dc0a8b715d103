#pragma once
// PromiseWatch says when a shard would be away for longer than the interval policy promises if its
// node died now, and when that is over. Pure.
#include "engine/common/base/time.h"
#include "engine/control/shards/recovery_forecast.h"
#include "engine/control/view/control_view.h"
#include "engine/control/view/effects.h"

namespace foreshard {

class PromiseWatch {
public:
    static constexpr Nanos kLookEvery = 500ms;
    static constexpr Nanos kLasts = 2s;       // before it is said
    static constexpr Nanos kSaidAgain = 60s;  // while it lasts

    PromiseWatch(const ControlView& view, const LoadTracker& loads, const OwnershipCore& ownership)
        : view_(view), loads_(loads), forecast_(view, loads, ownership)
    {
    }

    void step(Instant now, Effects& effects);

private:
    const ControlView& view_;
    const LoadTracker& loads_;
    RecoveryForecast forecast_;
    Instant looked_;
    Instant since_;  // it has been as it is
    Instant said_;
    bool broken_ = false;
    bool told_ = false;  // that it is broken
};

}  // namespace foreshard
