#include "ui/board/draft_editor.h"

#include "ui/bridge/commands/plan_effect.h"
#include "ui/bridge/partition_texts.h"
#include "ui/bridge/shard_names.h"
#include "ui/theme/formatting.h"
#include "ui/theme/tokens.h"

#include <QHBoxLayout>
#include <QLabel>
#include <QMenu>
#include <QPushButton>
#include <QScrollBar>

#include <algorithm>
#include <utility>

namespace foreshard::ui {
namespace {

constexpr std::size_t kStepsListed = 64;
constexpr std::size_t kSpreadMax = 64;

QString stepText(const ClusterSnapshot& snapshot, const PlanStep& step)
{
    const QString to = nodeName(snapshot, step.to);
    switch (step.kind) {
        case PlanStepKind::kMove:
            return QObject::tr("%1 \u2192 %2").arg(shardName(snapshot, step.shard), to);
        case PlanStepKind::kSplit:
            return QObject::tr("split %1 \u2192 %2").arg(shardName(snapshot, step.shard), to);
        case PlanStepKind::kMerge:
            return QObject::tr("%1 into %2")
                .arg(shardName(snapshot, step.ends), shardName(snapshot, step.shard));
    }
    return {};
}

QString standbyWishText(StandbyWish wish)
{
    switch (wish) {
        case StandbyWish::kOn:
            return QObject::tr("On: keep a live copy elsewhere");
        case StandbyWish::kOff:
            return QObject::tr("Off");
        case StandbyWish::kAuto:
            return QObject::tr("Engine default");
    }
    return {};
}

}  // namespace

DraftEditor::DraftEditor(const EngineBridge& bridge, QWidget* parent)
    : QScrollArea(parent), bridge_(bridge), row_(new QHBoxLayout(new QWidget(this)))
{
    row_->setContentsMargins(0, 0, 0, 0);
    row_->setSpacing(2);
    row_->setSizeConstraint(QLayout::SetFixedSize);
    setWidget(row_->parentWidget());
    widget()->setAutoFillBackground(false);
    viewport()->setAutoFillBackground(false);
    setFrameShape(QFrame::NoFrame);
    setFocusPolicy(Qt::NoFocus);
    setVerticalScrollBarPolicy(Qt::ScrollBarAlwaysOff);
    setAccessibleName(tr("Steps of the draft"));
}

void DraftEditor::edit(const CommandBody& command)
{
    while (QLayoutItem* item = row_->takeAt(0)) {
        if (QWidget* control = item->widget()) {
            control->hide();
            control->deleteLater();
        }
        delete item;
    }
    if (const auto* isolate = std::get_if<IsolateCommand>(&command)) addIsolation(*isolate);
    if (const auto* standby = std::get_if<StandbyCommand>(&command)) addStandby(*standby);
    plan_ = planIn(command).value_or(ClusterPlanCommand{});
    for (std::size_t i = 0; i < std::min(plan_.steps.size(), kStepsListed); ++i)
        addStep(i);
    if (plan_.steps.size() > kStepsListed)
        row_->addWidget(new QLabel(tr("and %1 more").arg(plan_.steps.size() - kStepsListed)));
    for (std::size_t i = 0; i < plan_.partitions.size(); ++i)
        addPartitionStep(i);
    for (int i = 0; i < row_->count(); ++i)
        if (QWidget* control = row_->itemAt(i)->widget()) control->show();
    setFixedHeight(row_->sizeHint().height() + horizontalScrollBar()->sizeHint().height());
    setVisible(row_->count() > 0);
}

void DraftEditor::addMenuButton(const QString& text, const std::function<void(QMenu&)>& fill)
{
    auto* button = new QPushButton(text + QStringLiteral(" \u25BE"), widget());
    button->setAccessibleName(tr("Change: %1").arg(text));
    connect(button, &QPushButton::clicked, this, [this, button, fill] {
        auto* menu = new QMenu(this);
        menu->setAttribute(Qt::WA_DeleteOnClose);
        fill(*menu);
        menu->popup(button->mapToGlobal(button->rect().bottomLeft()));
    });
    row_->addWidget(button);
}

void DraftEditor::offer(QMenu& menu, const QString& text, const CommandBody& command)
{
    menu.addAction(text, this, [this, command] { Q_EMIT edited(command); });
}

void DraftEditor::offerNodes(QMenu& menu, const std::function<CommandBody(NodeId)>& commandFor)
{
    if (!bridge_.snapshot()) return;
    for (const NodeSnapshot& node : bridge_.snapshot()->nodes) {
        if (node.state != NodeState::kUp) continue;
        const QString load = tr("forecast %1").arg(formatPercent(node.predicted));
        offer(menu, nodeName(*bridge_.newest(), node.id) + u'\t' + load, commandFor(node.id));
    }
}

void DraftEditor::addStep(std::size_t index)
{
    const QString text = stepText(*bridge_.newest(), plan_.steps[index]);
    addMenuButton(text, [this, index](QMenu& menu) {
        ClusterPlanCommand plan = plan_;
        PlanStep& step = plan.steps[index];
        if (step.kind == PlanStepKind::kMerge) {
            std::swap(step.shard, step.ends);
            return offer(menu, stepText(*bridge_.newest(), step), plan);
        }
        offerNodes(menu, [&](NodeId node) {
            step.to = node;
            return plan;
        });
    });
    addRemoveButton(text, [index](ClusterPlanCommand& plan) {
        plan.steps.erase(plan.steps.begin() + static_cast<std::ptrdiff_t>(index));
    });
}

void DraftEditor::addPartitionStep(std::size_t index)
{
    const PartitionStep& step = plan_.partitions[index];
    const QString text =
        QObject::tr("%1 \u2192 %2")
            .arg(partitionTitle(step.partition), nodeName(*bridge_.newest(), step.to));
    addMenuButton(text, [this, index](QMenu& menu) {
        offerNodes(menu, [this, index](NodeId node) {
            ClusterPlanCommand plan = plan_;
            plan.partitions[index].to = node;
            return plan;
        });
    });
    addRemoveButton(text, [index](ClusterPlanCommand& plan) {
        plan.partitions.erase(plan.partitions.begin() + static_cast<std::ptrdiff_t>(index));
    });
}

void DraftEditor::addRemoveButton(const QString& text,
                                  const std::function<void(ClusterPlanCommand&)>& erase)
{
    auto* remove = new QPushButton(QStringLiteral("\u2715"), widget());
    remove->setAccessibleName(tr("Remove: %1").arg(text));
    remove->setToolTip(remove->accessibleName());
    connect(remove, &QPushButton::clicked, this, [this, erase] {
        ClusterPlanCommand plan = plan_;
        erase(plan);
        Q_EMIT edited(plan);
    });
    row_->addWidget(remove);
    row_->addSpacing(space::kInCard);
}

void DraftEditor::addIsolation(const IsolateCommand& isolate)
{
    addMenuButton(tr("Shards for the key: %1").arg(isolate.over), [this, isolate](QMenu& menu) {
        const std::size_t nodes = bridge_.snapshot() ? bridge_.snapshot()->nodes.size() : 1;
        for (std::uint32_t over = 1; over <= std::min(2 * nodes, kSpreadMax); ++over)
            offer(menu, QString::number(over),
                  IsolateCommand{isolate.key, isolate.to, over, isolate.stage});
    });
    const QString first =
        isolate.to == kAnyNode ? tr("automatic") : nodeName(*bridge_.newest(), isolate.to);
    addMenuButton(tr("Start on: %1").arg(first), [this, isolate](QMenu& menu) {
        const auto on = [&](NodeId node) {
            return IsolateCommand{isolate.key, node, isolate.over, isolate.stage};
        };
        offer(menu, tr("automatic"), on(kAnyNode));
        offerNodes(menu, on);
    });
}

void DraftEditor::addStandby(const StandbyCommand& standby)
{
    addMenuButton(standbyWishText(standby.standby), [this, standby](QMenu& menu) {
        for (const StandbyWish wish : {StandbyWish::kOn, StandbyWish::kOff, StandbyWish::kAuto})
            offer(menu, standbyWishText(wish), StandbyCommand{standby.shard, wish});
    });
}

}  // namespace foreshard::ui
