#pragma once
// What can be done with some shards, as menus. Each is fresh, owned by `parent`, and about the
// shards that were chosen when it was made.
#include "ui/board/plan_draft.h"
#include "ui/bridge/engine_bridge.h"

#include <vector>

class QMenu;
class QWidget;

namespace foreshard::ui {

// Opens `menu` on its own, below a line that says what it chooses, and deletes it when closed.
void popUpWithHeading(QMenu* menu, const QString& heading, QPoint global);

// The nodes that they may go to, with what that would do.
QMenu* makeMoveMenu(EngineBridge& bridge, PlanDraft& draft, const std::vector<ShardId>& shards,
                    QWidget* parent);
// The nodes where the new half of each may live.
QMenu* makeSplitMenu(const EngineBridge& bridge, PlanDraft& draft,
                     const std::vector<ShardId>& shards, QWidget* parent);
QMenu* makeIntervalMenu(EngineBridge& bridge, const std::vector<ShardId>& shards, QWidget* parent);
QMenu* makeStandbyMenu(EngineBridge& bridge, const std::vector<ShardId>& shards, QWidget* parent);

}  // namespace foreshard::ui
