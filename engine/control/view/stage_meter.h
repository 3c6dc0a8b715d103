#pragma once
// StageMeter sums up the reports of a pipeline's shards by stage, and raises an event when a stage
// drops rows or cannot compute values. Pure.
#include "engine/control/view/control_view.h"
#include "engine/control/view/load_tracker.h"
#include "engine/control/view/stage_probes.h"

#include <deque>

namespace foreshard {

class StageMeter {
public:
    StageMeter(const ControlView& view, const LoadTracker& loads,
               std::vector<StageSnapshot> stages);

    void tick(Instant now, Effects& effects);
    // Counts never fall, although a shard that recovers counts its rows again.
    const std::vector<StageSnapshot>& snapshots() const { return stages_; }
    // Source records that have passed through every stage.
    std::uint64_t recordsApplied() const { return probes_.records(); }

private:
    struct Sum;
    struct Mark {
        Instant at;
        std::uint64_t rowsIn = 0;
        std::uint64_t rowsOut = 0;
        bool blocked = false;
    };

    std::vector<Sum> sums() const;
    static void measure(std::deque<Mark>& marks, const Mark& newest, StageSample& stage);

    const ControlView& view_;
    const LoadTracker& loads_;
    std::vector<StageSnapshot> stages_;
    std::vector<std::deque<Mark>> marks_;  // of the last seconds, for each stage
    StageProbes probes_;
};

}  // namespace foreshard
