#include "ui/forecast/forecast_view.h"

#include "ui/bridge/shard_names.h"
#include "ui/forecast/card_list.h"
#include "ui/forecast/demo_view.h"
#include "ui/forecast/forecast_chart_panel.h"
#include "ui/forecast/outlook_list.h"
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
namespace {

std::vector<ForecastCard> inWordsOf(const ClusterSnapshot& job, std::vector<ForecastCard> cards)
{
    for (ForecastCard& card : cards) {
        for (QString* text : {&card.title, &card.footnote})
            *text = withMachineWords(job, *text);
        for (QString& line : card.lines)
            line = withMachineWords(job, line);
        for (QStringList& row : card.rows)
            row.front() = withMachineWords(job, row.front());
    }
    return cards;
}

}  // namespace

ForecastView::ForecastView(EngineBridge& bridge, const Theme& theme, QWidget* parent)
    : QWidget(parent),
      bridge_(bridge),
      theme_(theme),
      expected_(makeWrappedLabel(this, theme.title())),
      action_(makeWrappedLabel(this, theme.label(), "soft")),
      chart_(new ForecastChartPanel{bridge, theme, this}),
      tabs_(new QTabWidget{this}),
      effect_(new CardList{theme, tr("Effect"), this}),
      incidents_(new CardList{theme, tr("Peaks"), this}),
      details_(new CardList{theme, tr("Models"), this}),
      outlooks_(new OutlookList{theme, this})
{
    auto* rehearsal = new RehearsalCard{bridge, this};
    proposals_ = new ProposalPanel{bridge, theme, *rehearsal, this};
    tabs_->setAccessibleName(tr("Forecast details"));
    tabs_->tabBar()->setAccessibleName(tabs_->accessibleName());
    tabs_->addTab(effect_, effect_->accessibleName());
    tabs_->addTab(proposals_, tr("Proposals"));
    tabs_->addTab(details_, details_->accessibleName());
    tabs_->addTab(incidents_, incidents_->accessibleName());
    tabs_->addTab(outlooks_, outlooks_->accessibleName());
    auto* job = new QWidget{this};
    auto* page = new QVBoxLayout{this};
    page->setContentsMargins(0, 0, 0, 0);
    page->addWidget(withDemoStory(job));
    auto* grid = new QGridLayout{job};
    grid->setContentsMargins(space::kAroundPanel, space::kBetweenCards, space::kAroundPanel,
                             space::kInCard);
    grid->setHorizontalSpacing(space::kBetweenCards);
    grid->setVerticalSpacing(space::kInCard);
    grid->addWidget(buildHeadline(), 0, 0);
    grid->addWidget(chart_, 1, 0);
    grid->addWidget(makeFigureKey(theme, job), 2, 0);
    grid->addWidget(tabs_, 0, 1, 3, 1);
    grid->addWidget(rehearsal, 3, 0, 1, 2);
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
    connect(tabs_, &QTabWidget::currentChanged, this, &ForecastView::refreshTabs);
    connect(chart_, &ForecastChartPanel::choiceChanged, this, &ForecastView::refresh);
    for (const auto changed : std::initializer_list<void (EngineBridge::*)()>{
             &EngineBridge::figuresChanged, &EngineBridge::selectionChanged,
             &EngineBridge::linkChanged})
        connect(&bridge_, changed, this, &ForecastView::refresh);
    refresh();
}

QAction* ForecastView::rehearseAction() const { return proposals_->rehearseAction(); }

QAction* ForecastView::editAction() const { return proposals_->editAction(); }

void ForecastView::showProposals()
{
    if (demoTabs_ != nullptr) demoTabs_->setCurrentIndex(1);
    tabs_->setCurrentWidget(proposals_);
}

QWidget* ForecastView::withDemoStory(QWidget* job)
{
    const auto* story = dynamic_cast<DemoStory*>(bridge_.property("demoStory").value<QObject*>());
    if (story == nullptr) return job;
    demoTabs_ = new QTabWidget{this};
    demoTabs_->setAccessibleName(tr("Demo"));
    demoTabs_->tabBar()->setAccessibleName(demoTabs_->accessibleName());
    demoTabs_->tabBar()->setProperty("role", QStringLiteral("page"));
    demoTabs_->addTab(new DemoView{bridge_, *story, theme_, this}, tr("Demo"));
    demoTabs_->addTab(job, tr("This job"));
    connect(demoTabs_, &QTabWidget::currentChanged, this, &ForecastView::refresh);
    return demoTabs_;
}

QWidget* ForecastView::buildHeadline()
{
    auto* panel = new QFrame{this};
    panel->setProperty("role", QStringLiteral("panel"));
    auto* column = new QVBoxLayout{panel};
    column->setContentsMargins(space::kBetweenCards, space::kInCard, space::kBetweenCards,
                               space::kInCard);
    column->setSpacing(space::kUnit / 2);
    for (QLabel* label : {expected_, action_})
        column->addWidget(label);
    column->addStretch(1);
    return panel;
}

void ForecastView::showEvent(QShowEvent* event)
{
    QWidget::showEvent(event);
    const SnapshotPtr& now = bridge_.newest();
    if (now && tabs_->currentWidget() == effect_
        && std::ranges::any_of(now->diagnosis.outlooks, &Outlook::warns))
        tabs_->setCurrentWidget(outlooks_);
    refresh();
}

SnapshotPtr ForecastView::origin() const
{
    const bool isLive = bridge_.newestSight() == EngineSight::kLive && bridge_.newest()
                        && bridge_.newest()->state == EngineState::kRunning;
    if (isLive && (bridge_.rewound() || bridge_.showsFuture())) return bridge_.newest();
    const SnapshotPtr& shown = bridge_.wholeSnapshot();
    return shown && bridge_.live() && forecastEnd(*shown) > shown->wallMs ? shown : nullptr;
}

void ForecastView::refresh()
{
    proposals_->refreshActions();
    if (!isVisible() || (demoTabs_ != nullptr && demoTabs_->currentIndex() == 0)) return;
    chart_->refresh(origin());
    refreshHeadlines();
    refreshTabs();
}

void ForecastView::refreshHeadlines()
{
    const SnapshotPtr now = origin();
    const auto sentence = chart_->showsRate() ? nextExpectedText : nextLoadText;
    expected_->setText(now ? keepUnits(withMachineWords(*now, sentence(*now)))
                           : tr("There is no forecast without a connection to a running job."));
    action_->setText(now ? keepUnits(withMachineWords(*now, nextActionText(*now))) : QString());
}

void ForecastView::refreshTabs()
{
    const ClusterSnapshot none;
    const ClusterSnapshot& shown = bridge_.snapshot() ? *bridge_.snapshot() : none;
    const bool scales = shown.capacity.mode == AutoscaleMode::kAuto;
    const QString title = proposals_->open() ? tr("Proposals (1 open)") : tr("Proposals");
    if (tabs_->tabText(1) != title) tabs_->setTabText(1, title);
    proposals_->refreshList();
    if (tabs_->currentWidget() == effect_)
        effect_->setCards(origin() ? inWordsOf(shown, effectCards(*origin(), bridge_.history()))
                                   : std::vector<ForecastCard>(),
                          expected_->text());
    if (tabs_->currentWidget() == details_)
        details_->setCards(origin() ? inWordsOf(shown, modelCards(shown, bridge_.history()))
                                    : std::vector<ForecastCard>(),
                           expected_->text());
    if (tabs_->currentWidget() == outlooks_)
        outlooks_->setOutlooks(origin() ? origin()->diagnosis.outlooks : std::vector<Outlook>());
    if (tabs_->currentWidget() != incidents_) return;
    QString empty =
        tr("Each load peak gets a card here: when it was forecast, when the engine acted, and how "
           "late records were with and without prediction.");
    if (!scales) empty += u' ' + tr("Turn on autoscaling on the Cluster page.");
    incidents_->setCards(inWordsOf(shown, incidentCards(shown)), empty);
}

}  // namespace foreshard::ui
