#include "ui/board/partition_controls.h"

#include "ui/board/move_plan.h"
#include "ui/bridge/commands/shard_commands.h"
#include "ui/bridge/partition_texts.h"

#include <QBoxLayout>
#include <QMenu>
#include <QPushButton>

namespace foreshard::ui {

QMenu* makePartitionMoveMenu(EngineBridge& bridge, PlanDraft& draft, std::uint32_t partition,
                             bool staged, QWidget* parent)
{
    auto* menu = new QMenu(QObject::tr("Move to"), parent);
    const SnapshotPtr now = bridge.wholeSnapshot();
    for (const NodeSnapshot& node : now->nodes) {
        const PartitionStep step{partition, node.id};
        const MovePlan plan = planPartitionMove(*now, step);
        const auto move = [&bridge, &draft, step, staged] {
            if (staged) return draft.stage({{}, {step}});
            movePartition(bridge, step);
        };
        menu->addAction(moveChoiceText(plan), menu, move)->setEnabled(plan.possible());
    }
    return menu;
}

void popUpPartitionMenu(EngineBridge& bridge, PlanDraft& draft, std::uint32_t partition,
                        QPoint global)
{
    const SnapshotPtr now = bridge.newest();
    const PartitionSnapshot* const row = itemWithId(now->partitions, partition);
    if (row == nullptr) return;
    auto* menu = new QMenu(draft.parentWidget());
    menu->setAttribute(Qt::WA_DeleteOnClose);
    const bool isOnly = bridge.partitionFilter() == partition;
    menu->addAction(
        isOnly ? QObject::tr("Show all partitions") : QObject::tr("Show only this partition"), menu,
        [&bridge, next = isOnly ? kNoPartition : partition] { bridge.setPartitionFilter(next); });
    if (bridge.takesCommands()) {
        menu->addMenu(makePartitionMoveMenu(bridge, draft, partition, bridge.showsFuture(), menu));
        if (!row->target.empty())
            menu->addAction(QObject::tr("Cancel the move"), menu,
                            [&bridge, stay = MovePartitionCommand{partition, row->owner}] {
                                bridge.send(stay, {});
                            });
        menu->addSeparator();
        menu->addAction(QObject::tr("Kill the worker (drill)\u2026"), menu,
                        [&bridge, partition] { killWorker(bridge, partition); });
    }
    menu->popup(global);
}

void draftBalance(EngineBridge& bridge, PlanDraft& draft)
{
    if (lacksShards(bridge.newest().get()))
        bridge.send(RebalanceCommand{}, {});
    else
        draft.propose(RebalanceCommand{}, isWholeCluster(bridge.newest().get())
                                              ? QObject::tr("balance the machines")
                                              : QObject::tr("balance the load"));
}

QWidget* makeBalanceControls(EngineBridge& bridge, PlanDraft& draft, QWidget* parent)
{
    auto* holder = new QWidget(parent);
    auto* automatic = new QPushButton(holder);
    automatic->setCheckable(true);
    auto* once = new QPushButton(QObject::tr("Rebalance\u2026"), holder);
    auto* row = new QHBoxLayout(holder);
    row->setContentsMargins(0, 0, 0, 0);
    row->addWidget(automatic);
    row->addWidget(once);
    const auto refresh = [&bridge, holder, automatic] {
        const SnapshotPtr& now = bridge.newest();
        holder->setVisible(isWholeCluster(now.get()) && !bridge.readOnly());
        holder->setEnabled(bridge.takesCommands());
        automatic->setChecked(now && now->balance == BalanceMode::kAuto);
        automatic->setText(automatic->isChecked() ? QObject::tr("Auto-balance: on")
                                                  : QObject::tr("Auto-balance: off"));
    };
    QObject::connect(once, &QPushButton::clicked, holder, [&] { draftBalance(bridge, draft); });
    QObject::connect(automatic, &QPushButton::clicked, holder, [&bridge, refresh](bool on) {
        bridge.send(BalanceCommand{on ? BalanceMode::kAuto : BalanceMode::kPropose}, {});
        refresh();
    });
    QObject::connect(&bridge, &EngineBridge::figuresChanged, holder, refresh);
    QObject::connect(&bridge, &EngineBridge::linkChanged, holder, refresh);
    refresh();
    return holder;
}

}  // namespace foreshard::ui
