#pragma once
// The board's menus and buttons that exist only for a partitioned cluster.
#include "ui/board/plan_draft.h"

class QMenu;

namespace foreshard::ui {

// Lists the machines. With `staged`, the chosen move joins the draft.
QMenu* makePartitionMoveMenu(EngineBridge& bridge, PlanDraft& draft, std::uint32_t partition,
                             bool staged, QWidget* parent);
void popUpPartitionMenu(EngineBridge& bridge, PlanDraft& draft, std::uint32_t partition,
                        QPoint global);
// Rebalance and Auto-balance. Hidden for other jobs.
QWidget* makeBalanceControls(EngineBridge& bridge, PlanDraft& draft, QWidget* parent);
void draftBalance(EngineBridge& bridge, PlanDraft& draft);

}  // namespace foreshard::ui
