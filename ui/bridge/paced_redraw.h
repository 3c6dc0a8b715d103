#pragma once
// In a large cluster, keeps expensive views out of the frame that refreshes the window's figures.
#include "ui/bridge/engine_bridge.h"

#include <QTimer>
#include <QWidget>

namespace foreshard::ui {

inline bool followsLargeCluster(const EngineBridge& bridge)
{
    constexpr std::size_t kManyShards = 1024;
    return !bridge.paused() && bridge.snapshot() && bridge.snapshot()->shards.size() > kManyShards;
}

// In a large cluster, redraws one snapshot later, unless the page itself does that.
inline void redrawWithFigures(EngineBridge& bridge, QWidget* view,
                              const std::function<void()>& redraw)
{
    QObject::connect(&bridge, &EngineBridge::figuresChanged, view, [&bridge, view, redraw] {
        if (!followsLargeCluster(bridge) || !bridge.live()
            || bridge.snapshot()->state != EngineState::kRunning
            || bridge.skippedMs() == bridge.snapshot()->wallMs)
            return redraw();
        QObject::connect(&bridge, &EngineBridge::snapshotChanged, view, redraw,
                         Qt::SingleShotConnection);
    });
}

// In a large cluster, skips the snapshots that refresh the figures, unless no other follows.
inline void redrawWithSnapshots(EngineBridge& bridge, QWidget* view,
                                const std::function<void()>& redraw)
{
    constexpr int kSkipsForMs = 250;
    auto* owed = new QTimer(view);
    owed->setSingleShot(true);
    QObject::connect(owed, &QTimer::timeout, view, redraw);
    QObject::connect(&bridge, &EngineBridge::snapshotChanged, view, [&bridge, view, owed, redraw] {
        if (followsLargeCluster(bridge) && view->isVisible() && !owed->isActive()) {
            bridge.skippedMs() = bridge.snapshot()->wallMs;
            return owed->start(0);
        }
        owed->stop();
        redraw();
    });
    QObject::connect(&bridge, &EngineBridge::figuresChanged, view, [owed] {
        if (owed->isActive()) owed->start(kSkipsForMs);
    });
}

}  // namespace foreshard::ui
