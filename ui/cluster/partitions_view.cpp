#include "ui/cluster/partitions_view.h"

#include "ui/bridge/partition_texts.h"
#include "ui/cluster/partition_board.h"
#include "ui/cluster/partition_card.h"
#include "ui/widgets/empty_label.h"

namespace foreshard::ui {

PartitionsView::PartitionsView(EngineBridge& bridge, const Theme& theme, QWidget* parent)
    : QWidget(parent),
      bridge_(bridge),
      panel_(new ClusterPanel(theme, tr("Partitions"), this)),
      board_(new PartitionBoard(theme, panel_)),
      empty_(makeEmptyLabel({}, this))
{
    setAccessibleName(tr("Partitions"));
    panel_->addTable(board_);
    details_ = panel_->addNote();
    details_->setMinimumHeight(2 * fontMetrics().lineSpacing());
    details_->setProperty("role", QVariant());
    hint_ = panel_->addNote();
    open_ = panel_->addButton(tr("Open partition"), [this] {
        if (const auto* chosen = board_->selected()) bridge_.setPartitionFilter(chosen->id);
    });
    move_ = panel_->addButton(tr("Move\u2026"), [this] { board_->beginMove(); });
    rebalance_ =
        panel_->addButton(tr("Rebalance"), [this] { bridge_.send(RebalanceCommand{}, {}); });
    automatic_ = panel_->addButton(tr("Turn auto-balance on"), [this] {
        const bool on = bridge_.newest()->balance == BalanceMode::kAuto;
        bridge_.send(BalanceCommand{on ? BalanceMode::kPropose : BalanceMode::kAuto}, {});
    });
    QVBoxLayout* column = makePageColumn(this);
    column->addWidget(panel_, 1);
    column->addWidget(empty_, 1);
    connect(board_, &PartitionBoard::hintChanged, this, &PartitionsView::updateControls);
    connect(board_, &PartitionBoard::openWanted, open_, &QPushButton::click);
    connect(board_, &PartitionBoard::moveWanted, this,
            [this](std::uint32_t partition, const std::string& machine) {
                bridge_.send(MovePartitionCommand{partition, machine}, {});
            });
    connect(&bridge_, &EngineBridge::clusterReplaced, this, &PartitionsView::refresh);
    refreshWhileVisible(this, bridge_, theme, [this] { refresh(); });
}

QString PartitionsView::whyEmpty() const
{
    const SnapshotPtr& shown = bridge_.snapshot();
    if (shown && shown->partition != kNoPartition)
        return tr("One partition is open. Choose All partitions to see the whole cluster.");
    if (!shown || shown->partitions.empty())
        return tr(
            "This job has no partitions. To spread a job's input over several machines, create a "
            "cluster with \u201Cforeshard cluster init --partitions N\u201D.");
    if (bridge_.rewound())
        return tr("Partitions are shown only for the present. Past moves are on the Events tab.");
    return {};
}

void PartitionsView::refresh()
{
    const QString why = whyEmpty();
    const bool focused = hasFocus() || board_->hasFocus();
    empty_->setText(why);
    empty_->setVisible(!why.isEmpty());
    panel_->setVisible(why.isEmpty());
    setFocusProxy(why.isEmpty() ? board_ : nullptr);
    if (why.isEmpty()) board_->showCluster(*bridge_.snapshot(), changeObstacle(bridge_).isEmpty());
    if (focused) setFocus();
    updateControls();
}

void PartitionsView::updateControls()
{
    const PartitionSnapshot* const chosen = board_->selected();
    const QString locked = changeObstacle(bridge_);
    const QString none = chosen == nullptr ? tr("Select a partition first.") : QString();
    const bool reachable = chosen != nullptr && canOpen(*chosen) && bridge_.live()
                           && bridge_.linkState() == LinkState::kConnected;
    enableUnless(*open_,
                 {none, reachable ? QString() : tr("This partition's engine is not reachable.")});
    enableUnless(*move_, {locked, none});
    enableUnless(*rebalance_, {locked});
    enableUnless(*automatic_, {locked});
    const bool automatic = bridge_.newest() && bridge_.newest()->balance == BalanceMode::kAuto;
    automatic_->setText(automatic ? tr("Turn auto-balance off") : tr("Turn auto-balance on"));
    QString details = board_->moveHint();
    if (details.isEmpty() && chosen != nullptr) details = partitionDetails(*chosen);
    details_->setText(details);
    hint_->setText(locked.isEmpty()
                       ? tr("Drag a card or press M to move a partition. Double-click or press "
                            "Enter to open it. A load of 100 % is one processor.")
                       : locked);
}

void PartitionsView::showEvent(QShowEvent* event)
{
    QWidget::showEvent(event);
    refresh();
}

}  // namespace foreshard::ui
