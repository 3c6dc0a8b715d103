#include "ui/widgets/staggered_refresh.h"

namespace foreshard::ui {

StaggeredRefresh::StaggeredRefresh(EngineBridge& bridge, const std::function<void()>& draw,
                                   Turn turn)
{
    constexpr int kSnapshotWaitMs = 150;  // there may be no further snapshot
    const auto drawNow = [this, draw] {
        timer_.stop();
        draw();
    };
    QObject::connect(&timer_, &QTimer::timeout, &timer_, drawNow);
    QObject::connect(&bridge, &EngineBridge::snapshotChanged, &timer_, [this, drawNow] {
        if (isPending() && --snapshotsLeft_ == 0) drawNow();
    });
    const auto schedule = [this, &bridge, drawNow, turn] {
        if (bridge.paused() || !bridge.live()) return drawNow();
        if (isPending()) return;
        snapshotsLeft_ = static_cast<int>(turn);
        timer_.start(snapshotsLeft_ * kSnapshotWaitMs);
    };
    QObject::connect(&bridge, &EngineBridge::figuresChanged, &timer_, schedule);
}

}  // namespace foreshard::ui
