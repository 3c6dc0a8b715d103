#pragma once
// SampleScript sets the rate of the sample's orders, and announces its burst. It sizes the burst by
// the measured cost of an order, so that any computer is slightly overloaded. It moves no shard
// and causes no failure: the user does. Pure.
#include "engine/common/model/command.h"
#include "engine/common/model/status/snapshot.h"
#include "ui/bridge/sample_story.h"

namespace foreshard {

class SampleScript {
public:
    std::optional<CommandBody> observe(Instant now, const ClusterSnapshot& status);
    // Orders per second.
    double rate() const;
    const ui::SampleState& state() const { return state_; }

private:
    void measure(const ClusterSnapshot& status);
    void enter(ui::SampleStep step, Instant now);

    ui::SampleState state_;
    std::optional<Instant> enteredAt_;
    double burstRate_ = 0;
    bool bursts_ = false;
    ShardId second_ = kNoShard;  // has the other busy shop
};

}  // namespace foreshard
