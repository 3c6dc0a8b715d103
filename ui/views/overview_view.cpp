#include "ui/views/overview_view.h"

#include "ui/bridge/health/outages.h"
#include "ui/bridge/work_aside.h"
#include "ui/overview/alerts_panel.h"
#include "ui/overview/diagnosis_banner.h"
#include "ui/overview/forecast_summary.h"
#include "ui/overview/job_graph.h"
#include "ui/overview/live_tail.h"
#include "ui/overview/pipeline_graph.h"
#include "ui/overview/waiting_notice.h"
#include "ui/theme/formatting.h"
#include "ui/views/load_charts_panel.h"

#include <QTabBar>
#include <QToolButton>

#include <algorithm>
#include <utility>

namespace foreshard::ui {
namespace {

void drawFlowLine(LoadChartsPanel& chart, std::vector<ChartPoint> points, double leastAxis)
{
    std::erase_if(points, [](const ChartPoint& point) { return point.value < 0; });
    double most = 0;
    for (const ChartPoint& point : points)
        most = std::max(most, point.value);
    chart.setHighest(axisEnd(most, leastAxis), 2);
    chart.setLine(0, points);
}

StageMoment stageMomentOf(const EngineBridge& bridge)
{
    if (bridge.rewound()) return StageMoment::kPast;
    // Rates and lag are not forecast, so a future moment shows no such figures.
    if (bridge.showsFuture()) return StageMoment::kStored;
    const bool measured = bridge.live() || bridge.sight() == EngineSight::kRecorded;
    return measured ? StageMoment::kNow : StageMoment::kStored;
}

}  // namespace

OverviewView::OverviewView(EngineBridge& bridge, const Theme& theme, QWidget* parent)
    : QScrollArea(parent), bridge_(bridge)
{
    constexpr int kWidthMin = 800;
    setAccessibleName(tr("Overview"));
    setWidgetResizable(true);
    auto* page = new QWidget(this);
    page->setMinimumWidth(kWidthMin);
    setWidget(page);
    banner_ = new DiagnosisBanner(bridge_, theme, page);
    graph_ = new JobGraph(theme, page);
    pipeline_ = new PipelineGraph(theme, page);
    pipeline_->hide();
    rate_ = addChart(theme, tr("Records/s"));
    lag_ = addChart(theme, tr("Lag, s"));
    lag_->setToolTip(tr("How long the oldest record has waited for the sink"));
    forecast_ = new ForecastSummary(theme, page);
    alerts_ = new AlertsPanel(bridge_, theme, page);
    auto* row = new QHBoxLayout;
    for (QWidget* panel : std::initializer_list<QWidget*>{rate_, lag_, forecast_, alerts_})
        row->addWidget(panel, 1);
    auto* column = new QVBoxLayout(page);
    column->setContentsMargins(space::kAroundPanel, space::kBetweenCards, space::kAroundPanel,
                               space::kUnit);
    column->setSpacing(space::kBetweenCards);
    column->addWidget(banner_);
    column->addWidget(new WaitingNotice(bridge_, page));
    column->addWidget(graph_);
    column->addWidget(pipeline_);
    summary_ = new QWidget(page);
    auto* below = new QVBoxLayout(summary_);
    below->setContentsMargins(0, 0, 0, 0);
    below->setSpacing(space::kBetweenCards);
    below->addLayout(row, 4);
    below->addWidget(new LiveTail(bridge_, theme, summary_), 5);
    column->addWidget(summary_, 1);
    column->addWidget(details_ = buildDetails(), 1);
    connect(graph_, &JobGraph::viewWanted, this,
            [this](const QString& name) { Q_EMIT jumpWanted({.page = name}); });
    connect(pipeline_, &PipelineGraph::viewWanted, this,
            [this](const QString& name, const QString& title) {
                Q_EMIT jumpWanted({.page = name});
                Q_EMIT cardChosen(title);
            });
    connect(banner_, &DiagnosisBanner::jumpWanted, this, &OverviewView::jumpWanted);
    connect(alerts_, &AlertsPanel::jumpWanted, this, &OverviewView::jumpWanted);
    connect(&bridge_, &EngineBridge::figuresChanged, this, &OverviewView::refresh);
    connect(&bridge_, &EngineBridge::linkChanged, this, &OverviewView::refresh);
    connect(&theme, &Theme::changed, this, &OverviewView::refresh);
}

QTabWidget* OverviewView::buildDetails()
{
    auto* details = new QTabWidget(widget());
    details->setAccessibleName(tr("Details"));
    details->tabBar()->setAccessibleName(details->accessibleName());
    details->tabBar()->setProperty("role", QStringLiteral("page"));
    details->setSizePolicy(QSizePolicy::Ignored, QSizePolicy::Ignored);
    details->setMinimumHeight(18 * space::kRowHeight);
    auto* close = new QToolButton(details);
    close->setText(tr("Close"));
    close->setProperty("role", QStringLiteral("link"));
    connect(close, &QToolButton::clicked, this, [this] { showDetail(-1); });
    details->setCornerWidget(close);
    details->hide();
    return details;
}

void OverviewView::showDetail(int index)
{
    summary_->setVisible(index < 0);
    details_->setVisible(index >= 0);
    if (index < 0) return ensureVisible(0, 0);
    details_->setCurrentIndex(index);
    // The page has its new height only after the layout has run.
    QTimer::singleShot(0, this, [this] { ensureWidgetVisible(details_, 0, 0); });
}

LoadChartsPanel* OverviewView::addChart(const Theme& theme, const QString& title)
{
    auto* chart = new LoadChartsPanel(theme, title, {{LoadChartsPanel::Ink::kActual}}, widget());
    chart->setSizePolicy(QSizePolicy::Ignored, QSizePolicy::Ignored);
    chart->setMinimumHeight(6 * space::kRowHeight);
    connect(chart, &LoadChartsPanel::cursorMoved, this, [this](qint64 timeMs) {
        cursorMs_ = timeMs;
        if (bridge_.snapshot()) drawCharts();
    });
    connect(chart, &LoadChartsPanel::rangeDragged, this, [this](qint64 fromMs, qint64 toMs) {
        bridge_.time().zoom({fromMs, toMs});
    });
    return chart;
}

void OverviewView::watch(const AlertWatch& alerts)
{
    watch_ = &alerts;
    connect(watch_, &AlertWatch::raised, this, &OverviewView::refresh);
}

void OverviewView::showEvent(QShowEvent* event)
{
    QScrollArea::showEvent(event);
    refresh();
}

void OverviewView::refresh()
{
    if (!isVisible() || !bridge_.snapshot()) return;
    banner_->refresh(watch_ != nullptr ? watch_->limits() : HealthLimits());
    showGraph();
    forecast_->refresh(bridge_);
    if (watch_ != nullptr) alerts_->refresh(*watch_);
    drawCharts();
}

void OverviewView::showGraph()
{
    const ClusterSnapshot& shown = *bridge_.snapshot();
    const StageMoment moment = stageMomentOf(bridge_);
    graph_->setVisible(shown.stages.empty());
    pipeline_->setVisible(!shown.stages.empty());
    if (!shown.stages.empty()) return pipeline_->setNodes(pipelineNodesOf(shown, moment));
    if (moment != StageMoment::kStored || bridge_.showsFuture())
        return graph_->setStages(stagesOf(shown, moment));
    readStoredOperators();
    ClusterSnapshot stored = shown;
    stored.operators = storedOperators_;
    graph_->setStages(stagesOf(stored, StageMoment::kStored));
}

void OverviewView::readStoredOperators()
{
    // Larger states are read only on request, on the Operators tab.
    constexpr std::uint64_t kStateBytesMax = 256U << 20U;
    const ClusterSnapshot& shown = *bridge_.snapshot();
    const bool changing = bridge_.sight() == EngineSight::kElsewhere;
    if (changing) storedOperators_.clear();
    if (changing || !bridge_.insight().results || shown.checkpointBytes > kStateBytesMax) return;
    if (std::exchange(storedMs_, shown.wallMs) == shown.wallMs) return;
    workAside(this, bridge_.insight().results(ResultQuestion{.most = 0}),
              [this](const Result<ResultRows>& answer) {
                  storedOperators_ =
                      answer.ok() ? answer->operators : std::vector<OperatorSnapshot>{};
                  refresh();
              });
}

void OverviewView::drawCharts()
{
    const auto& samples = bridge_.history().cluster();
    const WallRange range = bridge_.time().visible();
    for (LoadChartsPanel* chart : {rate_, lag_}) {
        chart->setTime(bridge_);
        chart->setCursor(cursorMs_);
    }
    const auto rateOf = [](const ClusterSample& one) { return one.recordsPerSecond; };
    const auto secondsOf = [](const ClusterSample& one) {
        return one.flow.measured ? static_cast<double>(one.flow.lagMs) / 1000 : -1;
    };
    drawFlowLine(*rate_, lineAcross(samples, range, rateOf), 10);
    drawFlowLine(*lag_, lineAcross(samples, range, secondsOf), 2);
    const WallMillis at = cursorMs_ > 0 ? cursorMs_ : bridge_.snapshot()->wallMs;
    const bool known = cursorMs_ > 0 || (bridge_.live() && !bridge_.showsFuture());
    const ClusterSample* sample = known && outageAt(bridge_.history().outages(), at) == nullptr
                                      ? sampleAt(samples, at)
                                      : nullptr;
    // Without a cursor, the rate is the header's.
    const QString rate = sample == nullptr
                             ? unknownText()
                             : formatRate(cursorMs_ > 0 ? sample->recordsPerSecond
                                                        : bridge_.snapshot()->recordsPerSecond);
    const SourceSnapshot& source = bridge_.snapshot()->source;
    const bool isBlind = cursorMs_ == 0 && !source.problem.empty() && !source.end;
    const QString lag = sample != nullptr && sample->flow.measured && !isBlind
                            ? formatAge(sample->flow.lagMs)
                            : unknownText();
    rate_->setWords(rate, rate);
    lag_->setWords(lag, lag);
}

}  // namespace foreshard::ui
