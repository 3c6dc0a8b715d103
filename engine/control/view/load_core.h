#pragma once
// LoadCore turns every report of the edge into loads and forecasts (LoadTracker), asks the
// predictor, tells owners the interval that follows, and the edge what records cost. Pure: effects
// say what is to be done.
#include "engine/common/base/time.h"
#include "engine/control/view/control_view.h"
#include "engine/control/view/effects.h"
#include "engine/control/view/load_tracker.h"

#include <string>

namespace foreshard {

class LoadCore {
public:
    LoadCore(const ControlView& view, LoadTracker::Options options, std::string predictor)
        : view_(view), tracker_(options), predictor_(std::move(predictor))
    {
    }

    LoadTracker& tracker() { return tracker_; }
    const LoadTracker& tracker() const { return tracker_; }

    // One tick of all shards.
    void edgeHeard(Instant now, const EdgeReport& report, Effects& effects);

private:
    const ControlView& view_;
    LoadTracker tracker_;
    std::string predictor_;
    Instant pricedAt_;
    std::map<ShardId, NodeId> owners_;
    std::optional<LogIndex> ownersVersion_;
};

}  // namespace foreshard
