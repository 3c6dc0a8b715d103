#pragma once
// DemoScript decides what the demo asks of its engine: it supplies the load history, holds the
// clock while there is no recent forecast, and kills a node during the peak. Scaling is left to the
// engine. Pure.
#include "engine/common/model/command.h"
#include "engine/common/model/snapshot.h"
#include "ui/bridge/demo_story.h"

namespace foreshard {

class DemoScript {
public:
    DemoScript();

    // Commands for the history and the clock are repeated until the status shows their effect.
    std::optional<CommandBody> observe(Instant now, const ClusterSnapshot& status);
    const ui::DemoState& state() const { return state_; }

private:
    std::optional<CommandBody> prepare(Instant now, const ClusterSnapshot& status);
    std::optional<CommandBody> killNode(const ClusterSnapshot& status);

    ui::DemoState state_;
    std::optional<Instant> seedAt_;
    Instant clockCommandAt_;
    bool hasShrunk_ = false;
};

}  // namespace foreshard
