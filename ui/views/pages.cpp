#include "ui/views/pages.h"

#include "ui/board/board_view.h"
#include "ui/heatmap/heatmap_view.h"
#include "ui/timeline/timeline_view.h"
#include "ui/views/correlation_view.h"
#include "ui/views/events_view.h"
#include "ui/views/forecast_view.h"
#include "ui/views/load_charts.h"
#include "ui/views/operators_view.h"
#include "ui/views/raft_view.h"
#include "ui/views/results_view.h"
#include "ui/views/streams_view.h"

namespace foreshard::ui {
namespace {

template <class View>
QWidget* make(EngineBridge& bridge, const Theme& theme, QWidget* parent)
{
    return new View(bridge, theme, parent);
}

}  // namespace

std::vector<Page> pages()
{
    return {
        {QStringLiteral("board"), QObject::tr("Board"), make<BoardView>},
        {QStringLiteral("timeline"), QObject::tr("Timeline"), make<TimelineView>},
        {QStringLiteral("heatmap"), QObject::tr("Heatmap"), make<HeatmapView>},
        {QStringLiteral("charts"), QObject::tr("Charts"), make<LoadChartsView>},
        {QStringLiteral("forecast"), QObject::tr("Forecast"), make<ForecastView>},
        {QStringLiteral("raft"), QObject::tr("Raft"), make<RaftView>},
        {QStringLiteral("correlation"), QObject::tr("Correlation"), make<CorrelationView>},
        {QStringLiteral("streams"), QObject::tr("Streams"), make<StreamsView>},
        {QStringLiteral("results"), QObject::tr("Results"), make<ResultsView>},
        {QStringLiteral("events"), QObject::tr("Events"), make<EventsView>},
        {QStringLiteral("operators"), QObject::tr("Operators"), make<OperatorsView>},
    };
}

QKeySequence keyOfPage(std::size_t place)
{
    return QKeySequence(
        (place < 10 ? QStringLiteral("Ctrl+%1") : QStringLiteral("Alt+%1")).arg((place + 1) % 10));
}

}  // namespace foreshard::ui
