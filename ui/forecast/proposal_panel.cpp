#include "ui/forecast/proposal_panel.h"

#include "ui/forecast/card_list.h"
#include "ui/models/text_rows_model.h"
#include "ui/theme/formatting.h"
#include "ui/widgets/plain_table.h"
#include "ui/widgets/rehearsal_card.h"

#include <QAction>
#include <QBoxLayout>
#include <QComboBox>
#include <QLabel>
#include <QPushButton>

namespace foreshard::ui {

ProposalPanel::ProposalPanel(EngineBridge& bridge, const Theme& theme, RehearsalCard& rehearsal,
                             QWidget* parent)
    : QWidget(parent),
      bridge_(bridge),
      rehearsal_(rehearsal),
      list_(new CardList{theme, tr("Proposals, newest first"), this}),
      table_(new TextRowsModel{proposalHeaders(), this}),
      mode_(new QComboBox{this})
{
    // Saving the page as CSV writes this table.
    makePlainTable(table_, tr("Proposals"), this)->hide();
    mode_->setAccessibleName(tr("Planner mode"));
    mode_->setPlaceholderText(unknownText());
    mode_->addItems({tr("off"), tr("propose"), tr("automatic")});
    connect(mode_, &QComboBox::activated, this, [this](int index) {
        bridge_.send(BalanceCommand{static_cast<BalanceMode>(index)}, {});
    });
    auto* label = new QLabel{tr("Planner mode"), this};
    label->setProperty("role", QStringLiteral("soft"));
    auto* foot = new QHBoxLayout;
    foot->setContentsMargins(0, space::kInCard, 0, 0);
    foot->addWidget(label, 1);
    foot->addWidget(mode_);
    auto* column = new QVBoxLayout{this};
    column->setContentsMargins(0, space::kInCard, 0, 0);
    column->setSpacing(0);
    column->addLayout(buildButtons());
    column->addWidget(list_, 1);
    column->addLayout(foot);
}

QAction* ProposalPanel::addButton(QHBoxLayout* row, const QString& text, const QString& name)
{
    auto* action = new QAction{name, this};
    action->setShortcutContext(Qt::WidgetWithChildrenShortcut);
    auto* button = new QPushButton{text, this};
    if (row->isEmpty() && !bridge_.readOnly())
        button->setProperty("role", QStringLiteral("primary"));
    connect(action, &QAction::changed, button, [button, action] {
        button->setEnabled(action->isEnabled());
        button->setToolTip(action->toolTip());
    });
    connect(button, &QPushButton::clicked, action, &QAction::trigger);
    row->addWidget(button);
    return action;
}

QHBoxLayout* ProposalPanel::buildButtons()
{
    auto* row = new QHBoxLayout;
    row->setSpacing(space::kUnit);
    if (!bridge_.readOnly()) {
        accept_ = addButton(row, tr("Accept"), tr("Accept the open proposal"));
        reject_ = addButton(row, tr("Reject"), tr("Reject the open proposal"));
        for (QAction* action : {accept_, reject_}) {
            connect(action, &QAction::triggered, this, [this, action] {
                if (open_) bridge_.send(DecideCommand{open_->id, action == accept_}, {});
            });
        }
        edit_ = addButton(row, tr("Edit"), tr("Edit the open proposal"));
        edit_->setToolTip(tr("Opens its steps as a draft on the board (E)"));
        edit_->setShortcut(Qt::Key_E);
    }
    rehearse_ = addButton(row, tr("Rehearse"), tr("Rehearse the open proposal"));
    rehearse_->setToolTip(tr("Simulates its steps on the last minute's load (R)"));
    rehearse_->setShortcut(Qt::Key_R);
    connect(rehearse_, &QAction::triggered, this, [this] {
        if (open_) rehearsal_.rehearse(*open_);
    });
    return row;
}

void ProposalPanel::refreshActions()
{
    const SnapshotPtr& snapshot = bridge_.snapshot();
    const bool isOpen = snapshot && snapshot->state == EngineState::kRunning
                        && !snapshot->proposals.empty()
                        && snapshot->proposals.back().state == ProposalState::kOpen;
    if (open_ && (!isOpen || snapshot->proposals.back().id != open_->id)) rehearsal_.forget();
    // Disabling the focused button would move the focus off the page.
    if (open_ && !isOpen && isAncestorOf(window()->focusWidget()) && !mode_->hasFocus())
        list_->setFocus();
    open_.reset();
    if (isOpen) open_ = snapshot->proposals.back();
    for (QAction* action : {accept_, reject_, edit_})
        if (action != nullptr) action->setEnabled(isOpen && bridge_.takesCommands());
    rehearse_->setEnabled(isOpen && rehearsal_.can(*open_));
    mode_->setEnabled(snapshot && bridge_.takesCommands());
}

void ProposalPanel::refreshList()
{
    const ClusterSnapshot none;
    const ClusterSnapshot& snapshot = bridge_.snapshot() ? *bridge_.snapshot() : none;
    std::vector<QStringList> rows(snapshot.proposals.size());
    std::transform(snapshot.proposals.rbegin(), snapshot.proposals.rend(), rows.begin(),
                   proposalRow);
    table_->setRows(std::move(rows));
    if (!mode_->view()->isVisible())
        mode_->setCurrentIndex(bridge_.live() ? static_cast<int>(snapshot.balance) : -1);
    if (isHidden()) return;
    list_->setCards(proposalCards(snapshot),
                    tr("No proposals. Unless the planner is off, it makes one when a node is "
                       "forecast to reach 80 % of capacity."));
}

}  // namespace foreshard::ui
