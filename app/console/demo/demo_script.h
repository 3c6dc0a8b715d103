#pragma once
// DemoScript decides what the demo asks of its engine: it supplies the load history, holds the
// clock while there is no recent forecast, and kills a node during the peak. Scaling is left to the
// engine. Pure.
#include "engine/common/model/command.h"
#include "engine/common/model/status/snapshot.h"
#include "ui/bridge/demo_story.h"

namespace foreshard {

class DemoScript {
public:
    DemoScript();

    // Commands for the clock are repeated until the status shows their effect, and those for the
    // history until historyStored(): after an election, the status also counts lost minutes.
    std::optional<CommandBody> observe(Instant now, const ClusterSnapshot& status);
    // The engine has acknowledged the latest SeedLoadCommand.
    void historyStored();
    const ui::DemoState& state() const { return state_; }

private:
    std::optional<CommandBody> prepare(Instant now, const ClusterSnapshot& status);
    std::optional<CommandBody> killNode(const ClusterSnapshot& status);

    ui::DemoState state_;
    std::optional<Instant> seedAt_;
    LoadSeries unstored_;
    Minute sentMinutes_ = 0;  // from the start of unstored_
    Instant clockCommandAt_;
    bool hasShrunk_ = false;
};

}  // namespace foreshard
