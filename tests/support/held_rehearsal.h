#pragma once
// A rehearsal that ends when a test says so, with made-up figures.
#include "ui/bridge/engine_bridge.h"

#include <QSemaphore>

#include <memory>
#include <vector>

namespace foreshard::ui {

struct HeldRehearsal {
    QSemaphore curtain;           // released once for each that may end
    std::vector<PlanStep> steps;  // of the last one
    CommandBody command;
    std::stop_token stop;
};

inline std::shared_ptr<HeldRehearsal> rehearseWhenTold(EngineBridge& bridge)
{
    auto stage = std::make_shared<HeldRehearsal>();
    bridge.insight().rehearse = [stage](const ClusterSnapshot&, const SnapshotHistory&,
                                        const CommandBody& command,
                                        const std::stop_token& stop) -> Work<Rehearsal> {
        if (const auto* plan = std::get_if<PlanCommand>(&command)) stage->steps = plan->steps;
        stage->command = command;
        stage->stop = stop;
        return [stage, stop](const WorkWatch& watch) -> Result<Rehearsal> {
            watch(30, 60);
            while (!stage->curtain.tryAcquire(1, 10))
                if (stop.stop_requested()) return Error{Errc::kUnavailable, "cancelled"};
            return Rehearsal{60,
                             {NodeId{1}, 840'000, 1'260'000, 1500, 2100},
                             {NodeId{2}, 510'000, 730'000, 0, 12}};
        };
    };
    return stage;
}

}  // namespace foreshard::ui
