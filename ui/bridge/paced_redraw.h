#pragma once
// Redraws an expensive view with each snapshot. In a large cluster, it skips the snapshots that
// also refresh the window's figures, because both together take longer than a frame.
#include "ui/bridge/engine_bridge.h"

#include <QTimer>

namespace foreshard::ui {

inline void redrawWithSnapshots(EngineBridge& bridge, QObject* view,
                                const std::function<void()>& redraw)
{
    constexpr std::size_t kManyShards = 1024;
    constexpr int kSkipsForMs = 250;
    auto* owed = new QTimer(view);
    owed->setSingleShot(true);
    QObject::connect(owed, &QTimer::timeout, view, redraw);
    QObject::connect(&bridge, &EngineBridge::snapshotChanged, view, [&bridge, owed, redraw] {
        if (bridge.snapshot()->shards.size() > kManyShards && !bridge.paused() && !owed->isActive())
            return owed->start(0);
        owed->stop();
        redraw();
    });
    QObject::connect(&bridge, &EngineBridge::figuresChanged, view, [owed] {
        if (owed->isActive()) owed->start(kSkipsForMs);
    });
}

}  // namespace foreshard::ui
