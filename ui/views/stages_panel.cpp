#include "ui/views/stages_panel.h"

#include "engine/common/model/status/row_account.h"
#include "ui/bridge/stage_names.h"
#include "ui/models/shard_metric.h"
#include "ui/models/text_rows_model.h"
#include "ui/views/load_charts_panel.h"
#include "ui/widgets/plain_table.h"

#include <QBoxLayout>
#include <QGridLayout>
#include <QLabel>
#include <QPushButton>

#include <cmath>

namespace foreshard::ui {
namespace {

constexpr int kStagesSeen = 8;

struct StageChart {
    QString title;
    double (*value)(const StageSample&);
};

std::vector<StageChart> stageCharts()
{
    return {
        {QObject::tr("Rows in/s"),
         [](const StageSample& one) { return std::round(one.rowsInPerSecond); }},
        {QObject::tr("Rows out/s"),
         [](const StageSample& one) { return std::round(one.rowsOutPerSecond); }},
        {QObject::tr("State size, MB"),
         [](const StageSample& one) { return static_cast<double>(one.figures.stateBytes) / 1e6; }},
        {QObject::tr("Backpressure, %"),
         [](const StageSample& one) { return 100.0 * one.backpressure / kOneNode; }}};
}

QStringList stageRow(const QString& title, const StageSnapshot& stage, bool live)
{
    const StageFigures& figures = stage.figures;
    const QString latency =
        stage.latencyMicros > 0 ? formatMicros(stage.latencyMicros) : QObject::tr("caught up");
    return {title,
            stageWatermarkText(stage),
            formatCount(stage.shards),
            formatCount(hasAccount(stage) ? accountOf(figures).input() : figures.rowsIn),
            formatCount(figures.rowsOut),
            formatCount(figures.valueErrors),
            formatBytes(figures.stateBytes),
            live ? formatPercent(stage.load) : unknownText(),
            live ? latency : unknownText()};
}

QString stageDetails(std::span<const StageSnapshot> stages, const StageSnapshot& stage)
{
    const StageFigures& figures = stage.figures;
    QStringList lines{QObject::tr("Reads %1: %2. Events and commands call this stage %3.")
                          .arg(stageInputsText(stages, stage), plainText(stage.summary),
                               plainText(stage.name, 40))};
    if (figures.late > 0)
        lines << QObject::tr("\u25B3 Late rows: %1. A longer interval in WATERMARK includes them.")
                     .arg(formatCount(figures.late));
    if (figures.valueErrors > 0)
        lines << QObject::tr("\u25B3 Values that became NULL: %1 (%2)")
                     .arg(formatCount(figures.valueErrors), engineText(figures.firstError));
    if (isMultiplying(figures))
        lines << QObject::tr("\u25B3 Multiplies rows: %1 in, %2 out")
                     .arg(formatCount(figures.rowsIn), formatCount(figures.rowsOut));
    if (isMultiplying(figures) && !figures.fanOutKey.empty())
        lines << QObject::tr("\u25B3 Key with the most partners: %1")
                     .arg(plainText(figures.fanOutKey));
    if (figures.unmatched > 0)
        lines << QObject::tr("\u25B3 Ignored retractions of unknown rows: %1")
                     .arg(formatCount(figures.unmatched));
    return lines.join(u'\n');
}

}  // namespace

StagesPanel::StagesPanel(EngineBridge& bridge, const Theme& theme, QWidget* parent)
    : QWidget(parent),
      bridge_(bridge),
      rows_(new TextRowsModel(
          {tr("Stage"), tr("Watermark (UTC)"), tr("Shards"), tr("Rows in"), tr("Rows out"),
           tr("Errors"), tr("State size"), metricTitle(ShardMetric::kLoad), tr("Latency")},
          this)),
      table_(makePlainTable(rows_, tr("Stages"), this)),
      details_(new QLabel(this)),
      results_(new QPushButton(tr("Show results"), this))
{
    rows_->setNumberColumns({2, 3, 4, 5, 6, 7, 8});
    table_->setSelectionMode(QAbstractItemView::SingleSelection);
    table_->horizontalHeader()->setSectionResizeMode(0, QHeaderView::Stretch);
    connect(table_->selectionModel(), &QItemSelectionModel::currentRowChanged, this,
            &StagesPanel::showChosen);
    connect(table_, &QTableView::activated, results_, &QPushButton::click);
    connect(results_, &QPushButton::clicked, this, [this] { Q_EMIT resultsWanted(view_); });
    details_->setTextFormat(Qt::PlainText);
    details_->setWordWrap(true);
    details_->setMinimumWidth(1);
    auto* chosen = new QHBoxLayout;
    chosen->addWidget(details_, 1);
    chosen->addWidget(results_, 0, Qt::AlignTop);
    auto* column = new QVBoxLayout(this);
    column->setContentsMargins(space::kAroundPanel, space::kBetweenCards, space::kAroundPanel,
                               space::kAroundPanel);
    column->setSpacing(space::kBetweenCards);
    column->addWidget(table_);
    column->addLayout(chosen);
    column->addLayout(buildCharts(theme), 1);
    setFocusProxy(table_);
}

QLayout* StagesPanel::buildCharts(const Theme& theme)
{
    auto* grid = new QGridLayout;
    for (const StageChart& kind : stageCharts()) {
        auto* chart = new LoadChartsPanel(theme, kind.title, {{}}, this);
        chart->setSizePolicy(QSizePolicy::Ignored, QSizePolicy::Ignored);
        connect(chart, &LoadChartsPanel::cursorMoved, this, [this](qint64 timeMs) {
            cursorMs_ = timeMs;
            showChosen();
        });
        grid->addWidget(chart, grid->count() / 2, grid->count() % 2);
        charts_.push_back(chart);
    }
    return grid;
}

void StagesPanel::refresh()
{
    std::vector<QStringList> rows;
    const QStringList titles = stageTitles(bridge_.snapshot()->stages);
    for (const StageSnapshot& stage : bridge_.snapshot()->stages)
        rows.push_back(stageRow(titles[std::ssize(rows)], stage, bridge_.live()));
    rows_->setRows(std::move(rows));
    fitColumns(*table_);
    table_->setFixedHeight(table_->horizontalHeader()->sizeHint().height()
                           + std::min(rows_->rowCount(), kStagesSeen) * space::kRowHeight);
    if (!table_->selectionModel()->hasSelection()) table_->selectRow(0);
    showChosen();
}

void StagesPanel::showChosen()
{
    const auto row = static_cast<std::size_t>(table_->currentIndex().row());
    if (!bridge_.snapshot() || row >= bridge_.snapshot()->stages.size()) return;
    const StageSnapshot& stage = bridge_.snapshot()->stages[row];
    const bool waits = stage.timed && bridge_.live();
    details_->setText(stageDetails(bridge_.snapshot()->stages, stage)
                      + (waits ? heldWatermarksText(bridge_.snapshot()->source) : QString()));
    view_ = stage.output;
    results_->setEnabled(stage.materialized);
    drawCharts(row);
}

void StagesPanel::drawCharts(std::size_t stage)
{
    const auto& samples = bridge_.history().cluster();
    const ClusterSample* pointed =
        sampleAt(samples, cursorMs_ > 0 ? cursorMs_ : bridge_.snapshot()->wallMs);
    const std::vector<StageChart> kinds = stageCharts();
    for (std::size_t i = 0; i < kinds.size(); ++i) {
        const auto valueOf = [&](const ClusterSample& one) {
            return stage < one.stages.size() ? kinds[i].value(one.stages[stage]) : -1;
        };
        std::vector<ChartPoint> points = lineAcross(samples, bridge_.time().visible(), valueOf);
        std::erase_if(points, [](const ChartPoint& point) { return point.value < 0; });
        double most = 0;
        for (const ChartPoint& point : points)
            most = std::max(most, point.value);
        LoadChartsPanel& chart = *charts_[i];
        chart.setTime(bridge_);
        chart.setHighest(axisEnd(most, 2), 2);
        chart.setLine(0, points);
        chart.setCursor(cursorMs_);
        const double value = pointed == nullptr ? -1 : std::round(valueOf(*pointed) * 100) / 100;
        const QString words = value < 0 ? unknownText() : formatNumber(value);
        chart.setWords(words, words);
    }
}

}  // namespace foreshard::ui
