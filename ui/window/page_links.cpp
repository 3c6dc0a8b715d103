#include "ui/window/page_links.h"

#include "ui/board/board_view.h"
#include "ui/bridge/commands/shard_commands.h"
#include "ui/forecast/forecast_view.h"
#include "ui/inspector/inspector_dock.h"
#include "ui/inspector/inspector_panel.h"
#include "ui/overview/rows_view.h"
#include "ui/overview/waiting_notice.h"
#include "ui/timeline/timeline_view.h"
#include "ui/views/correlation_view.h"
#include "ui/views/events_view.h"
#include "ui/views/load_charts.h"
#include "ui/views/operators_view.h"
#include "ui/views/overview_view.h"
#include "ui/views/results_view.h"
#include "ui/window/main_window.h"
#include "ui/window/page_stack.h"
#include "ui/window/places.h"

namespace foreshard::ui {
namespace {

void linkInspector(const WindowParts& parts)
{
    MainWindow* window = &parts.window;
    const InspectorPanel* inspector = parts.inspector->panel();
    QObject::connect(inspector, &InspectorPanel::moveRequested, window, [&parts] {
        parts.pages->showView(QStringLiteral("board"));
        parts.board->setTable(false);
        parts.board->board().beginMove();
    });
    QObject::connect(inspector, &InspectorPanel::intervalRequested, parts.board,
                     &BoardView::showIntervalMenu);
    QObject::connect(inspector, &InspectorPanel::checkpointRequested, window,
                     [&parts] { checkpointShards(parts.bridge, parts.bridge.selectedShards()); });
    QObject::connect(inspector, &InspectorPanel::killRequested, window, &MainWindow::killNode);
    QObject::connect(inspector, &InspectorPanel::drainRequested, window,
                     [&parts](NodeId node) { draftDrain(parts, node); });
    QObject::connect(inspector, &InspectorPanel::cordonRequested, window,
                     [&parts](NodeId node) { toggleCordon(parts.bridge, node); });
    const auto followPage = [&parts, shown = parts.pages->currentPage().name]() mutable {
        const QString& page = parts.pages->currentPage().name;
        if (std::exchange(shown, page) != page) parts.inspector->setSuspended(page == u"overview");
    };
    QObject::connect(parts.pages, &PageStack::pageChanged, parts.inspector, followPage);
}

void linkOverview(const WindowParts& parts)
{
    MainWindow* window = &parts.window;
    auto* overview = parts.pages->view<OverviewView>();
    overview->watch(*parts.alerts);
    QObject::connect(overview, &OverviewView::jumpWanted, window, &MainWindow::jump);
    QObject::connect(parts.pages->view<EventsView>(), &EventsView::whyRequested, window,
                     &MainWindow::askWhy);
    QObject::connect(parts.pages->view<OperatorsView>(), &OperatorsView::resultsWanted, window,
                     [&parts](const std::string& name) {
                         parts.pages->view<ResultsView>()->showOperator(name);
                         parts.pages->showView(QStringLiteral("results"));
                     });
}

void linkShards(const WindowParts& parts)
{
    MainWindow* window = &parts.window;
    QObject::connect(parts.board, &BoardView::killRequested, window, &MainWindow::killNode);
    QObject::connect(parts.board, &BoardView::seenWanted, window,
                     [window] { window->showView(QStringLiteral("board")); });
    QObject::connect(parts.board, &BoardView::whyRequested, window,
                     [window](ShardId shard) { window->askWhy(shard); });
    auto* charts = parts.pages->view<LoadChartsView>();
    charts->setLimits(parts.alerts->limits());
    QObject::connect(parts.alerts, &AlertWatch::limitsChanged, charts, &LoadChartsView::setLimits);
}

void linkForecast(const WindowParts& parts)
{
    const auto* forecast = parts.pages->view<ForecastView>();
    QObject::connect(forecast, &ForecastView::editRequested, &parts.window,
                     [&parts](const ProposalSnapshot& open) {
                         parts.pages->showView(QStringLiteral("board"));
                         parts.board->draft().edit(open);
                     });
}

void linkCheckpoints(const WindowParts& parts)
{
    const auto* timeline = parts.pages->view<TimelineView>();
    InspectorPanel* inspector = parts.inspector->panel();
    inspector->lend(timeline->details());
    QObject::connect(timeline, &TimelineView::detailsShown, inspector, &InspectorPanel::showLent);
    QObject::connect(timeline, &TimelineView::recordWanted, &parts.window, [&parts](Offset offset) {
        parts.pages->showView(QStringLiteral("correlation"));
        parts.pages->view<CorrelationView>()->searchOffset(offset);
    });
}

void linkResults(const WindowParts& parts)
{
    QObject::connect(parts.pages->view<ResultsView>(), &ResultsView::keyWanted, &parts.window,
                     [&parts](const Bytes& key) { parts.window.goTo({.title = {}, .key = key}); });
    QObject::connect(parts.pages->view<ResultsView>(), &ResultsView::traceWanted, &parts.window,
                     [&parts](const Inquiry& row) {
                         parts.pages->showView(QStringLiteral("correlation"));
                         parts.pages->view<CorrelationView>()->traceRow(row);
                     });
}

void linkRows(const WindowParts& parts)
{
    auto* rows = parts.pages->view<RowsView>();
    const auto* overview = parts.pages->view<OverviewView>();
    QObject::connect(overview, &OverviewView::cardChosen, rows,
                     [rows](const QString& title) { rows->choose(title); });
    for (const QWidget* page :
         std::initializer_list<const QWidget*>{overview, parts.pages->view<ResultsView>()})
        QObject::connect(page->findChild<WaitingNotice*>(), &WaitingNotice::rowsWanted, rows,
                         [&parts, rows] {
                             parts.pages->showView(QStringLiteral("rows"));
                             rows->choose({}, AccountPart::kWaiting);
                         });
}

}  // namespace

void draftDrain(const WindowParts& parts, NodeId node)
{
    parts.pages->showView(QStringLiteral("board"));
    parts.board->draft().drain(node);
}

void linkPages(const WindowParts& parts)
{
    linkInspector(parts);
    linkOverview(parts);
    linkShards(parts);
    linkForecast(parts);
    linkCheckpoints(parts);
    linkResults(parts);
    linkRows(parts);
}

}  // namespace foreshard::ui
