#include "ui/forecast/forecast_view.h"

#include "ui/forecast/card_list.h"
#include "ui/forecast/forecast_chart_panel.h"
#include "ui/forecast/proposal_panel.h"
#include "ui/theme/formatting.h"
#include "ui/theme/unit_wrap.h"
#include "ui/widgets/rehearsal_card.h"

#include <QAction>
#include <QBoxLayout>
#include <QGridLayout>
#include <QLabel>
#include <QTabBar>
#include <QTabWidget>

namespace foreshard::ui {

ForecastView::ForecastView(EngineBridge& bridge, const Theme& theme, QWidget* parent)
    : QWidget(parent),
      bridge_(bridge),
      theme_(theme),
      expected_(makeWrappedLabel(this, theme.title())),
      action_(makeWrappedLabel(this, theme.label(), "soft")),
      saved_(makeWrappedLabel(this, theme.title())),
      savedDetail_(makeWrappedLabel(this, theme.label(), "soft")),
      chart_(new ForecastChartPanel{bridge, theme, this}),
      tabs_(new QTabWidget{this}),
      incidents_(new CardList{theme, tr("Incidents"), this}),
      details_(new CardList{theme, tr("Models"), this})
{
    auto* rehearsal = new RehearsalCard{bridge, this};
    proposals_ = new ProposalPanel{bridge, theme, *rehearsal, this};
    tabs_->setAccessibleName(tr("Forecast details"));
    tabs_->tabBar()->setAccessibleName(tabs_->accessibleName());
    tabs_->addTab(incidents_, incidents_->accessibleName());
    tabs_->addTab(proposals_, tr("Proposals"));
    tabs_->addTab(details_, details_->accessibleName());
    auto* grid = new QGridLayout{this};
    grid->setContentsMargins(space::kAroundPanel, space::kBetweenCards, space::kAroundPanel,
                             space::kInCard);
    grid->setHorizontalSpacing(space::kBetweenCards);
    grid->setVerticalSpacing(space::kInCard);
    grid->addWidget(buildHeadline(tr("Expected next"), expected_, action_), 0, 0);
    grid->addWidget(
        buildHeadline(tr("Saved by prediction so far (estimate)"), saved_, savedDetail_), 0, 1);
    grid->addWidget(chart_, 1, 0);
    grid->addWidget(tabs_, 1, 1);
    grid->addWidget(rehearsal, 2, 0, 1, 2);
    grid->setRowStretch(1, 1);
    grid->setColumnStretch(0, 5);
    grid->setColumnStretch(1, 2);
    grid->setColumnMinimumWidth(1, 2 * space::kCardWidth + space::kAroundPanel);

    // The keys apply to the whole page.
    rehearseAction()->setParent(this);
    addAction(rehearseAction());
    connect(rehearseAction(), &QAction::triggered, this, &ForecastView::showProposals);
    if (editAction() != nullptr) {
        editAction()->setParent(this);
        addAction(editAction());
        connect(editAction(), &QAction::triggered, this, [this] {
            if (proposals_->open()) Q_EMIT editRequested(ProposalSnapshot(*proposals_->open()));
        });
    }
    connect(tabs_, &QTabWidget::currentChanged, this, [this] {
        tabChosen_ = true;
        refreshTabs();
    });
    for (const auto changed : {&EngineBridge::figuresChanged, &EngineBridge::selectionChanged,
                               &EngineBridge::linkChanged})
        connect(&bridge_, changed, this, &ForecastView::refresh);
    refresh();
}

QAction* ForecastView::rehearseAction() const { return proposals_->rehearseAction(); }

QAction* ForecastView::editAction() const { return proposals_->editAction(); }

void ForecastView::showProposals() { tabs_->setCurrentWidget(proposals_); }

QWidget* ForecastView::buildHeadline(const QString& caption, QLabel* figure, QLabel* detail)
{
    auto* panel = new QFrame{this};
    panel->setProperty("role", QStringLiteral("panel"));
    QLabel* name = makeWrappedLabel(panel, theme_.label(), "soft");
    name->setText(caption);
    auto* column = new QVBoxLayout{panel};
    column->setContentsMargins(space::kBetweenCards, space::kInCard, space::kBetweenCards,
                               space::kInCard);
    column->setSpacing(space::kUnit / 2);
    for (QLabel* label : {name, figure, detail})
        column->addWidget(label);
    column->addStretch(1);
    return panel;
}

void ForecastView::showEvent(QShowEvent* event)
{
    QWidget::showEvent(event);
    refresh();
}

SnapshotPtr ForecastView::origin() const
{
    const bool isLive = bridge_.newestSight() == EngineSight::kLive && bridge_.newest()
                        && bridge_.newest()->state == EngineState::kRunning;
    if (isLive && (bridge_.rewound() || bridge_.showsFuture())) return bridge_.newest();
    const SnapshotPtr& shown = bridge_.snapshot();
    return shown && bridge_.live() && forecastEnd(*shown) > shown->wallMs ? shown : nullptr;
}

void ForecastView::refresh()
{
    proposals_->refreshActions();
    if (!isVisible()) return;
    refreshHeadlines();
    chart_->refresh(origin());
    refreshTabs();
}

void ForecastView::refreshHeadlines()
{
    const SnapshotPtr now = origin();
    expected_->setText(now ? keepUnits(nextExpectedText(*now))
                           : tr("There is no forecast without a connection to a running job."));
    action_->setText(now ? keepUnits(nextActionText(*now)) : QString());
    const SnapshotPtr& shown = bridge_.snapshot();
    const bool known = now || (shown && shown->capacity.nowMs != 0);
    const PredictionSavings savings =
        known ? savingsOf(now ? *now : *shown) : PredictionSavings{unknownText(), {}};
    saved_->setText(savings.figure);
    savedDetail_->setText(keepUnits(savings.detail));
}

void ForecastView::refreshTabs()
{
    const ClusterSnapshot none;
    const ClusterSnapshot& shown = bridge_.snapshot() ? *bridge_.snapshot() : none;
    const bool scales = shown.capacity.mode == AutoscaleMode::kAuto;
    if (!tabChosen_) {
        const QSignalBlocker automatic(tabs_);
        tabs_->setCurrentIndex(scales || !shown.capacity.incidents.empty() ? 0 : 1);
    }
    const QString title = proposals_->open() ? tr("Proposals (1 open)") : tr("Proposals");
    if (tabs_->tabText(1) != title) tabs_->setTabText(1, title);
    proposals_->refreshList();
    if (tabs_->currentWidget() == details_)
        details_->setCards(
            origin() ? modelCards(shown, bridge_.history()) : std::vector<ForecastCard>(),
            expected_->text());
    if (tabs_->currentWidget() != incidents_) return;
    QString empty =
        tr("Each load peak gets a card here: when it was forecast, when the engine acted, and how "
           "late records were with and without prediction.");
    if (!scales) empty += u' ' + tr("Turn on autoscaling on the Cluster page.");
    incidents_->setCards(incidentCards(shown), empty);
}

}  // namespace foreshard::ui
