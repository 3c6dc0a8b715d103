#include "ui/window/guarded_mode.h"

#include "ui/board/shard_board.h"
#include "ui/bridge/engine_bridge.h"
#include "ui/window/status_message_bar.h"

namespace foreshard::ui {

void applyGuardedMode(ClusterMode mode, EngineBridge& bridge, ShardBoard& board,
                      StatusMessageBar& messages)
{
    board.setGuarded(mode == ClusterMode::kGuarded);
    bridge.setGuarded(mode == ClusterMode::kGuarded);
    const auto ask = [&messages](const QString& text, const std::function<void()>& send) {
        messages.ask([text] { return QObject::tr("%1. Apply this change?").arg(text); },
                     QObject::tr("Apply change"), send);
    };
    QObject::connect(&bridge, &EngineBridge::confirmationNeeded, &messages, ask);
}

}  // namespace foreshard::ui
