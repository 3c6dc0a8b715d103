#pragma once
// ChartTurn redraws a page's charts one snapshot after its figures, so that no single tick has to
// repaint the whole window.
#include "ui/bridge/engine_bridge.h"

#include <QTimer>

#include <functional>

namespace foreshard::ui {

class ChartTurn {
public:
    ChartTurn(EngineBridge& bridge, const std::function<void()>& draw)
    {
        constexpr int kWaitMaxMs = 150;  // there may be no further snapshot
        timer_.setSingleShot(true);
        timer_.setInterval(kWaitMaxMs);
        QObject::connect(&timer_, &QTimer::timeout, &timer_, draw);
        QObject::connect(&bridge, &EngineBridge::snapshotChanged, &timer_, [this, draw] {
            if (!timer_.isActive()) return;
            timer_.stop();
            draw();
        });
        QObject::connect(&bridge, &EngineBridge::figuresChanged, &timer_,
                         [this] { timer_.start(); });
    }

    // The charts will be drawn shortly.
    bool isPending() const { return timer_.isActive(); }

private:
    QTimer timer_;
};

}  // namespace foreshard::ui
