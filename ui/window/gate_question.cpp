#include "ui/window/gate_question.h"

#include "ui/bridge/engine_bridge.h"
#include "ui/widgets/wheel_guard.h"
#include "ui/window/status/status_message_bar.h"

#include <QPointer>

namespace foreshard::ui {

void installGateQuestion(ClusterMode mode, EngineBridge& bridge, StatusMessageBar& messages)
{
    installWheelGuard();
    bridge.access().guarded = mode == ClusterMode::kGuarded;
    bridge.access().ask = [bar = QPointer(&messages)](const DescribeChange& describe,
                                                      std::function<void()> apply) {
        if (bar.isNull()) return;
        bar->ask([describe] { return questionText(describe()); }, describe().verb,
                 std::move(apply));
    };
}

}  // namespace foreshard::ui
