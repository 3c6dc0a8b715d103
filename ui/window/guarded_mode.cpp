#include "ui/window/guarded_mode.h"

#include "ui/board/shard_board.h"
#include "ui/bridge/engine_bridge.h"
#include "ui/window/status_message_bar.h"

#include <QPointer>

namespace foreshard::ui {

void applyGuardedMode(ClusterMode mode, EngineBridge& bridge, ShardBoard& board,
                      StatusMessageBar& messages)
{
    if (mode != ClusterMode::kGuarded) return;
    board.setGuarded(true);
    bridge.access().confirm = [bar = QPointer(&messages)](const QString& text,
                                                          std::function<void()> send) {
        if (bar.isNull()) return;
        bar->ask([text] { return QObject::tr("%1. Apply this change?").arg(text); },
                 QObject::tr("Apply change"), std::move(send));
    };
}

}  // namespace foreshard::ui
