#include "ui/views/pages.h"

#include "ui/board/all_jobs_view.h"
#include "ui/board/board_view.h"
#include "ui/cluster/drills_view.h"
#include "ui/cluster/machines_view.h"
#include "ui/cluster/raft_view.h"
#include "ui/deploy/versions_view.h"
#include "ui/forecast/forecast_view.h"
#include "ui/heatmap/heatmap_view.h"
#include "ui/overview/rows_view.h"
#include "ui/timeline/timeline_view.h"
#include "ui/views/correlation_view.h"
#include "ui/views/events_view.h"
#include "ui/views/load_charts.h"
#include "ui/views/operators_view.h"
#include "ui/views/overview_view.h"
#include "ui/views/results_view.h"
#include "ui/views/streams_view.h"
#include "ui/views/jobs_view.h"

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
        {QStringLiteral("overview"),
         QObject::tr("Overview"),
         {
             {QStringLiteral("overview"), QObject::tr("Overview"), make<OverviewView>},
             {QStringLiteral("versions"), QObject::tr("Versions"), make<VersionsView>},
             {QStringLiteral("jobs"), QObject::tr("Jobs"), make<JobsView>,
              ViewPlace::kTabWithCatalog},
             {QStringLiteral("events"), QObject::tr("Events"), make<EventsView>,
              ViewPlace::kTabWhileShown},
             {QStringLiteral("rows"), QObject::tr("Rows"), make<RowsView>, ViewPlace::kBelowGraph},
             {QStringLiteral("operators"), QObject::tr("Operators"), make<OperatorsView>,
              ViewPlace::kBelowGraph},
             {QStringLiteral("streams"), QObject::tr("Streams"), make<StreamsView>,
              ViewPlace::kBelowGraph},
         }},
        {QStringLiteral("shards"),
         QObject::tr("Shards"),
         {
             {QStringLiteral("board"), QObject::tr("Board"), make<BoardView>},
             {QStringLiteral("all-jobs"), QObject::tr("All jobs"), make<AllJobsView>,
              ViewPlace::kTabWithCatalog},
             {QStringLiteral("heatmap"), QObject::tr("Heatmap"), make<HeatmapView>},
             {QStringLiteral("charts"), QObject::tr("Charts"), make<LoadChartsView>},
         }},
        {QStringLiteral("forecast"),
         QObject::tr("Forecast"),
         {
             {QStringLiteral("forecast"), QObject::tr("Forecast"), make<ForecastView>},
         },
         false},
        {QStringLiteral("checkpoints"),
         QObject::tr("Checkpoints"),
         {
             {QStringLiteral("timeline"), QObject::tr("Timeline"), make<TimelineView>},
         }},
        {QStringLiteral("correlation"),
         QObject::tr("Correlation"),
         {
             {QStringLiteral("correlation"), QObject::tr("Correlation"), make<CorrelationView>},
         }},
        {QStringLiteral("results"),
         QObject::tr("Results"),
         {
             {QStringLiteral("results"), QObject::tr("Results"), make<ResultsView>},
         },
         false},
        {QStringLiteral("cluster"),
         QObject::tr("Cluster"),
         {
             {QStringLiteral("raft"), QObject::tr("Raft"), make<RaftView>},
             {QStringLiteral("machines"), QObject::tr("Machines"), make<MachinesView>},
             {QStringLiteral("drills"), QObject::tr("Drills"), make<DrillsView>},
         },
         false},
    };
}

QStringList pageAndViewNames()
{
    QStringList names;
    for (const Page& page : pages()) {
        names.append(page.name);
        for (const PageView& view : page.views)
            names.append(view.name);
    }
    names.append(QStringLiteral("partitions"));  // opens the board
    names.removeDuplicates();
    return names;
}

QKeySequence keyOfPage(std::size_t place)
{
    return QKeySequence(QStringLiteral("Ctrl+%1").arg(place + 1));
}

}  // namespace foreshard::ui
