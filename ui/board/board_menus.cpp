#include "ui/board/board_menus.h"

#include "ui/board/move_plan.h"
#include "ui/bridge/commands/shard_commands.h"
#include "ui/bridge/shard_names.h"
#include "ui/theme/formatting.h"

#include <QMenu>

#include <array>
#include <utility>

namespace foreshard::ui {

void popUpWithHeading(QMenu* menu, const QString& heading, QPoint global)
{
    auto* line = new QAction(heading, menu);
    line->setEnabled(false);
    menu->insertAction(menu->insertSeparator(menu->actions().value(0)), line);
    menu->setAccessibleName(heading);
    menu->setAttribute(Qt::WA_DeleteOnClose);
    menu->popup(global);
}

QMenu* makeMoveMenu(EngineBridge& bridge, PlanDraft& draft, const std::vector<ShardId>& shards,
                    QWidget* parent)
{
    auto* menu = new QMenu(QObject::tr("Move to"), parent);
    const SnapshotPtr snapshot = bridge.wholeSnapshot();
    if (!snapshot) return menu;
    for (const auto& node : snapshot->nodes) {
        const MovePlan plan = planMove(*snapshot, shards, node.id);
        const QString text = moveChoiceText(plan);
        auto* action = menu->addAction(text, menu, [&bridge, &draft, shards, to = node.id] {
            const auto now = bridge.wholeSnapshot();
            const MovePlan fresh = planMove(*now, shards, to);
            if (!fresh.possible()) return;
            if (bridge.showsFuture()) return draft.gather(moveSteps(fresh.shards, to));
            moveShards(bridge, fresh.shards, to);
        });
        action->setEnabled(plan.possible());
    }
    return menu;
}

QMenu* makeSplitMenu(const EngineBridge& bridge, PlanDraft& draft,
                     const std::vector<ShardId>& shards, QWidget* parent)
{
    auto* menu = new QMenu(QObject::tr("Split onto"), parent);
    const SnapshotPtr snapshot = bridge.wholeSnapshot();
    if (!snapshot) return menu;
    for (const auto& node : snapshot->nodes) {
        if (node.state != NodeState::kUp) continue;
        const QString load = QObject::tr("forecast %1").arg(formatPercent(node.predicted));
        const QString name = nodeName(*snapshot, node.id);
        const QString what = QObject::tr("split %1, with the new shard on %2")
                                 .arg(nameOfShards(*snapshot, shards), name);
        menu->addAction(name + u'\t' + load, menu, [&draft, shards, what, to = node.id] {
            std::vector<PlanStep> steps;
            for (const ShardId shard : shards)
                steps.push_back({PlanStepKind::kSplit, shard, to});
            draft.propose(PlanCommand{std::move(steps)}, what);
        });
    }
    return menu;
}

QMenu* makeIntervalMenu(EngineBridge& bridge, const std::vector<ShardId>& shards, QWidget* parent)
{
    constexpr std::array<std::uint32_t, 5> kIntervals = {100, 250, 500, 1000, 5000};
    auto* menu = new QMenu(QObject::tr("Interval"), parent);
    const auto add = [&bridge, &shards, menu](const QString& text, std::uint32_t intervalMs) {
        menu->addAction(text, menu, [&bridge, shards, intervalMs] {
            std::vector<CommandBody> commands;
            for (const ShardId shard : shards)
                commands.emplace_back(IntervalCommand{shard, intervalMs});
            sendTogether(bridge, commands);
        });
    };
    add(QObject::tr("Automatic (the policy decides)"), 0);
    menu->addSeparator();
    for (const std::uint32_t interval : kIntervals)
        add(formatInterval(interval), interval);
    return menu;
}

QMenu* makeStandbyMenu(EngineBridge& bridge, const std::vector<ShardId>& shards, QWidget* parent)
{
    auto* menu = new QMenu(QObject::tr("Standby"), parent);
    const auto add = [&bridge, &shards, menu](const QString& text, StandbyWish standby) {
        menu->addAction(text, menu, [&bridge, shards, standby] {
            std::vector<CommandBody> commands;
            for (const ShardId shard : shards)
                commands.emplace_back(StandbyCommand{shard, standby});
            sendTogether(bridge, commands);
        });
    };
    add(QObject::tr("On: keep a live copy elsewhere"), StandbyWish::kOn);
    add(QObject::tr("Off"), StandbyWish::kOff);
    add(QObject::tr("Engine default"), StandbyWish::kAuto);
    return menu;
}

}  // namespace foreshard::ui
