#pragma once
// RouteCore tells the edge the shard map: at once when it has changed, and now and then, because
// any message may be lost. The edge gets only the changes after the version that it has reported,
// unless that version is older than the known changes. Pure.
#include "engine/common/base/time.h"
#include "engine/control/view/control_view.h"
#include "engine/control/view/effects.h"

#include <map>
#include <vector>

namespace foreshard {

class RouteCore {
public:
    explicit RouteCore(const ControlView& view) : view_(view) {}

    // From now on the changes of a large map that come close together are told as one.
    void gather() { gathers_ = true; }
    void send(Instant now, Effects& effects);
    // With every tick.
    void sendOwed(Instant now, Effects& effects)
    {
        if (owed_) send(now, effects);
    }
    void repeat(Instant now, Effects& effects)
    {
        constexpr Nanos kAgain = 1s;
        if (now - last_ >= kAgain) send(now, effects);
    }

private:
    void findChanges();

    const ControlView& view_;
    std::vector<ShardAssignment> sent_;
    LogIndex version_ = 0;  // of sent_
    LogIndex base_ = 0;     // changedAt_ has every change after this version
    std::map<ShardId, LogIndex> changedAt_;
    Instant last_;
    bool gathers_ = false;
    bool owed_ = false;
};

}  // namespace foreshard
