#pragma once
// StaggeredRefresh redraws a part of the window a few snapshots after the page's figures, so that
// no single tick has to repaint the whole window. Each part is redrawn as often as the figures.
#include "ui/bridge/engine_bridge.h"

#include <QTimer>

#include <cstdint>
#include <functional>

namespace foreshard::ui {

class StaggeredRefresh {
public:
    // The value is the number of snapshots to wait.
    enum class Turn : std::uint8_t {
        kCharts = 1,
        kInspector = 2
    };

    StaggeredRefresh(EngineBridge& bridge, const std::function<void()>& draw,
                     Turn turn = Turn::kCharts);

    // The part will be drawn shortly. Only a live picture is delayed.
    bool isPending() const { return timer_.isActive(); }

private:
    QTimer timer_;
    int snapshotsLeft_ = 0;
};

}  // namespace foreshard::ui
