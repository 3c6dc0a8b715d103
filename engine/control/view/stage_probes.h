#pragma once
// StageProbes finds how many source records have passed through every stage of a pipeline. A
// probe starts with the count of stage 0 and visits the stages by their depth. At each depth it
// waits for a fresh report of the edge, and then until the frames in that report are applied and
// the edge has their outputs. Pure.
#include "engine/control/view/control_view.h"

#include <deque>

namespace foreshard {

class StageProbes {
public:
    void tick(const ControlView& view, std::span<const StageSnapshot> stages);
    // Lags by up to two reports of the edge for each depth.
    std::uint64_t records() const { return records_; }

private:
    struct Probe {
        std::uint64_t records = 0;
        std::uint32_t depth = 1;
        std::uint64_t arrivedAt = 0;             // tick of the edge
        std::map<ShardId, FrameNo> frames = {};  // empty: waits for the report
    };

    bool passes(Probe& probe, const ControlView& view, std::span<const StageSnapshot> stages) const;

    std::vector<std::uint32_t> depths_;  // by stage number
    std::deque<Probe> probes_;           // oldest first
    std::uint64_t records_ = 0;
};

}  // namespace foreshard
