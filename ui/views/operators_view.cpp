#include "ui/views/operators_view.h"

#include "engine/common/model/job/job.h"
#include "ui/bridge/partition_texts.h"
#include "ui/bridge/stage_names.h"
#include "ui/bridge/work_aside.h"
#include "ui/models/text_rows_model.h"
#include "ui/theme/coded_texts.h"
#include "ui/theme/formatting.h"
#include "ui/views/load_charts_panel.h"
#include "ui/views/result_chart_panel.h"
#include "ui/views/stages_panel.h"
#include "ui/widgets/empty_label.h"
#include "ui/widgets/figure_list.h"
#include "ui/widgets/plain_table.h"

#include <QBoxLayout>
#include <QGridLayout>
#include <QPushButton>
#include <QStackedWidget>

#include <algorithm>
#include <span>

namespace foreshard::ui {
namespace {

constexpr int kRowsSeen = 5;
// Reading a large directory again must not keep a processor busy.
constexpr int kRestShare = 10;

struct Unit {
    double size;
    const char* suffix;
};
constexpr Unit kCounts[] = {{1, ""}, {1e6, " \u00D7 10\u2076"}};
constexpr Unit kSizes[] = {{1e3, ", kB"}, {1e6, ", MB"}, {1e9, ", GB"}};
constexpr Unit kSpans[] = {{1e3, ", s"}, {6e4, ", min"}, {36e5, ", h"}, {864e5, ", d"}};

// One figure of an operator over time.
struct Course {
    QString title;
    std::span<const Unit> units;
    std::uint64_t (*figure)(const OperatorSample&);
    QString (*format)(std::uint64_t);
};

std::uint64_t lagOf(const OperatorSample& one)
{
    return static_cast<std::uint64_t>(std::max<std::int64_t>(0, one.lagMs));
}

// The last two are of event time.
std::array<Course, 4> courses(bool timed)
{
    return {{{timed ? QObject::tr("Open", "windows") : QObject::tr("Keys"), kCounts,
              [](const OperatorSample& one) { return one.figures.open; }, formatCount},
             {QObject::tr("State size"), kSizes,
              [](const OperatorSample& one) { return one.figures.bytes; }, formatBytes},
             {QObject::tr("Lag in event time"), kSpans, lagOf,
              [](std::uint64_t ms) { return formatSpan(static_cast<std::int64_t>(ms)); }},
             {QObject::tr("Late records"), kCounts,
              [](const OperatorSample& one) { return one.figures.late; }, formatCount}}};
}

void draw(LoadChartsPanel& chart, const Course& course, std::vector<ChartPoint> points)
{
    double most = 0;
    for (const ChartPoint& point : points)
        most = std::max(most, point.value);
    Unit unit = course.units.front();
    for (const Unit& larger : course.units)
        if (most > 0.8 * larger.size) unit = larger;
    for (ChartPoint& point : points)
        point.value /= unit.size;
    chart.setTitle(course.title + QString::fromUtf8(unit.suffix));
    chart.setHighest(axisEnd(most / unit.size, 2), 2);
    chart.setLine(0, points);
}

QStringList rowOf(const OperatorSnapshot& one, bool measured)
{
    const auto timed = [&one](const QString& text) { return one.timed ? text : unknownText(); };
    const bool begun = isEventTime(one.watermarkMs);
    return {plainText(one.name, 24),
            timed(one.watermarkMs == kNoTime ? QObject::tr("none yet")
                                             : formatEventTime(one.watermarkMs)),
            timed(measured && begun ? formatSpan(one.lagMs) : unknownText()),
            formatCount(one.figures.open),
            timed(formatCount(one.figures.closed)),
            timed(formatCount(one.figures.late)),
            timed(formatCount(one.figures.dropped)),
            formatBytes(one.figures.bytes)};
}

QString whatIsOpen(const OperatorSnapshot& one)
{
    if (!one.timed) return QObject::tr("keys");
    if (one.text.starts_with("join")) return QObject::tr("records waiting for a match");
    if (one.text.starts_with("dedup")) return QObject::tr("records remembered for deduplication");
    if (one.text.starts_with("window:sliding")) return QObject::tr("window slices per key");
    return QObject::tr("windows per key");
}

QString closingOf(const ClusterSnapshot& snapshot)
{
    if (isWholeCluster(&snapshot)) return {};
    double all = 0;
    const ShardSnapshot* most = nullptr;
    for (const ShardSnapshot& shard : snapshot.shards) {
        all += shard.closing;
        if (shard.closing > (most == nullptr ? 0 : most->closing)) most = &shard;
    }
    if (most == nullptr) return QObject::tr("no work forecast");
    return QObject::tr("%1 of a node, highest in %2")
        .arg(formatPercent(clampPpm(all)), shardName(most->id));
}

// Of all operators together. Empty unless state is spilled.
QString spillOf(const ClusterSnapshot& snapshot)
{
    std::uint64_t resident = 0;
    std::uint64_t spilled = 0;
    for (const NodeSnapshot& node : snapshot.nodes) {
        resident += node.residentBytes;
        spilled += node.spilledBytes;
    }
    if (spilled == 0) return {};
    return QObject::tr("%1 in memory, %2 spilled to disk")
        .arg(formatBytes(resident), formatBytes(spilled));
}

}  // namespace

OperatorsView::OperatorsView(EngineBridge& bridge, const Theme& theme, QWidget* parent)
    : QWidget(parent), bridge_(bridge), theme_(theme)
{
    pages_ = new QStackedWidget(this);
    none_ = makeEmptyLabel({}, this);
    none_->setTextFormat(Qt::PlainText);
    pages_->addWidget(none_);
    pages_->addWidget(buildPage(theme));
    auto* all = new QVBoxLayout(this);
    all->setContentsMargins(0, 0, 0, 0);
    all->addWidget(pages_);
    setFocusProxy(table_);
    connect(&bridge_, &EngineBridge::figuresChanged, this, &OperatorsView::refresh);
}

QWidget* OperatorsView::buildPage(const Theme& theme)
{
    auto* page = new QWidget(this);
    rows_ = new TextRowsModel(
        {tr("Operator"), tr("Watermark (UTC)"), tr("Event lag"), tr("Open", "windows"),
         tr("Closed"), tr("Late"), tr("Duplicates"), tr("State size")},
        this);
    rows_->setNumberColumns({2, 3, 4, 5, 6, 7});
    table_ = makePlainTable(rows_, tr("Operators"), page);
    table_->setSelectionMode(QAbstractItemView::SingleSelection);
    table_->setHorizontalScrollBarPolicy(Qt::ScrollBarAlwaysOff);
    table_->horizontalHeader()->setSectionResizeMode(QHeaderView::Stretch);
    for (const int column : {0, 1})
        table_->horizontalHeader()->setSectionResizeMode(column, QHeaderView::ResizeToContents);
    connect(table_->selectionModel(), &QItemSelectionModel::currentRowChanged, this,
            [this](const QModelIndex& row) { choose(row.row()); });
    auto* results = new QPushButton(tr("Show results"), page);
    connect(table_, &QTableView::activated, results, &QPushButton::click);
    connect(results, &QPushButton::clicked, this, [this] {
        if (!operators_.empty()) Q_EMIT resultsWanted(operators_[chosen_].name);
    });
    connect(&bridge_, &EngineBridge::figuresChanged, results,
            [this, results] { results->setHidden(isPartitioned(bridge_.newest().get())); });
    late_ = new QLabel(page);
    late_->setTextFormat(Qt::PlainText);
    late_->setWordWrap(true);
    auto* verdict = new QHBoxLayout;
    verdict->addWidget(late_, 1);
    verdict->addWidget(results);
    operator_ = new FigureList(theme, tr("Operator"),
                               {tr("Definition"), tr("Allowed lateness"), tr("Open state")}, page);
    stream_ = new FigureList(
        theme, tr("Stream"),
        {tr("Event time (UTC)"), tr("Filtered out"), tr("Closing windows"), tr("Total state")},
        page);
    auto* lists = new QHBoxLayout;
    for (FigureList* list : {operator_, stream_}) {
        list->setMinimumWidth(space::kCardWidth);  // however long a word in it is
        lists->addWidget(list, 1);
    }
    below_ = new QStackedWidget(page);
    below_->addWidget(buildCharts(theme, page));
    results_ = new ResultChartPanel(theme, page);
    below_->addWidget(results_);
    below_->addWidget(makeEmptyLabel(tr("These values are computed from the data directory. Charts "
                                        "appear while the console is connected to an engine."),
                                     page));
    // The charts take what room there is, and never make the window larger.
    below_->setSizePolicy(QSizePolicy::Ignored, QSizePolicy::Ignored);
    auto* column = new QVBoxLayout(page);
    column->setContentsMargins(space::kAroundPanel, space::kBetweenCards, space::kAroundPanel,
                               space::kAroundPanel);
    column->setSpacing(space::kBetweenCards);
    column->addWidget(table_);
    column->addLayout(verdict);
    column->addLayout(lists);
    column->addWidget(below_, 1);
    return page;
}

QWidget* OperatorsView::buildCharts(const Theme& theme, QWidget* page)
{
    auto* charts = new QWidget(page);
    auto* grid = new QGridLayout(charts);
    grid->setContentsMargins(0, 0, 0, 0);
    grid->setSpacing(space::kBetweenCards);
    int place = 0;
    for (LoadChartsPanel*& chart : charts_) {
        chart = new LoadChartsPanel(theme, courses(true)[static_cast<std::size_t>(place)].title,
                                    {{}}, charts);
        connect(chart, &LoadChartsPanel::cursorMoved, this, [this](qint64 timeMs) {
            cursorMs_ = timeMs;
            if (!operators_.empty()) drawCharts();
        });
        grid->addWidget(chart, place / 2, place % 2);
        grid->setColumnStretch(place++ % 2, 1);
    }
    return charts;
}

void OperatorsView::showEvent(QShowEvent* event)
{
    QWidget::showEvent(event);
    refresh();
    // The charts name as many times as they have room for, which is known once they are laid out.
    QTimer::singleShot(0, this, &OperatorsView::refresh);
}

bool OperatorsView::fromFiles() const
{
    return bridge_.snapshot() && !bridge_.live() && bridge_.insight().results;
}

QString OperatorsView::whyNone() const
{
    if (fromFiles())
        return files_.problem.isEmpty()
                   ? tr("Reading the checkpoints and the records after them\u2026")
                   : files_.problem;
    if (bridge_.rewound())
        return tr(
            "No operator metrics are stored for this moment. Select a later time on the time "
            "slider.");
    return tr(
        "No operators yet. Their watermarks, windows and late records appear here once an engine "
        "is connected.");
}

void OperatorsView::choose(int row)
{
    if (row < 0 || static_cast<std::size_t>(row) == chosen_) return;
    chosen_ = static_cast<std::size_t>(row);
    refresh();
}

void OperatorsView::refresh()
{
    if (!isVisible()) return;
    const SnapshotPtr& snapshot = bridge_.snapshot();
    const bool files = fromFiles();
    operators_.clear();
    if (snapshot && !snapshot->stages.empty()) return showStages();
    if (focusProxy() != table_) setFocusProxy(table_);
    if (snapshot) operators_ = files ? files_.results.operators : snapshot->operators;
    operators_.resize(std::min(operators_.size(), Job::kOperatorsMax));
    if (chosen_ >= operators_.size()) chosen_ = 0;
    if (files) readFiles();
    pages_->setCurrentIndex(operators_.empty() ? 0 : 1);
    showTable();
    if (operators_.empty()) return none_->setText(whyNone());
    showChosen(*snapshot);
    const bool bars = files_.results.member == chosen_ && !files_.results.overTime.series.empty();
    below_->setCurrentIndex(!files ? 0 : bars ? 1 : 2);
    if (!files) drawCharts();
}

void OperatorsView::showStages()
{
    if (stages_ == nullptr) {
        pages_->addWidget(stages_ = new StagesPanel(bridge_, theme_, this));
        connect(stages_, &StagesPanel::resultsWanted, this, &OperatorsView::resultsWanted);
    }
    pages_->setCurrentWidget(stages_);
    if (focusProxy() != stages_) setFocusProxy(stages_);
    stages_->refresh();
}

void OperatorsView::readFiles()
{
    const std::uint64_t seq = bridge_.snapshot()->seq;
    const bool rests = bridge_.sight() == EngineSight::kElsewhere && !files_.rest.hasExpired();
    if (files_.busy || (files_.member == chosen_ && (files_.seq == seq || rests))) return;
    files_.busy = true;
    files_.seq = seq;
    files_.member = chosen_;
    ResultQuestion question{.most = 0};
    if (!operators_.empty()) question.name = operators_[chosen_].name;
    QElapsedTimer took;
    took.start();
    workAside(this, bridge_.insight().results(question),
              [this, took](const Result<ResultRows>& answer) {
                  files_.busy = false;
                  files_.rest.setRemainingTime(kRestShare * took.elapsed());
                  files_.results = answer.ok() ? *answer : ResultRows{};
                  files_.problem = answer.ok() ? QString() : errorText(answer.error());
                  results_->setBars(files_.results.overTime);
                  refresh();
              });
}

void OperatorsView::showTable()
{
    std::vector<QStringList> rows;
    for (const OperatorSnapshot& one : operators_)
        rows.push_back(rowOf(one, !fromFiles()));
    rows_->setRows(std::move(rows));
    table_->setFixedHeight(table_->horizontalHeader()->sizeHint().height()
                           + std::min(rows_->rowCount(), kRowsSeen) * space::kRowHeight);
    if (!table_->selectionModel()->hasSelection()) table_->selectRow(static_cast<int>(chosen_));
}

void OperatorsView::showChosen(const ClusterSnapshot& snapshot)
{
    const OperatorSnapshot& one = operators_[chosen_];
    const QString name = plainText(one.name, 24);
    if (!one.timed)
        late_->setText(tr("%1 does not use event time, so no record is late.").arg(name));
    else if (one.figures.late == 0)
        late_->setText(tr("%1 has no late records.").arg(name));
    else
        late_->setText(tr("\u25B3 Late records for %1: %2. They are missing from results that had "
                          "already closed; a longer lateness would include them.")
                           .arg(name, formatCount(one.figures.late)));
    if (one.timed && bridge_.live())
        late_->setText(late_->text() + heldWatermarksText(snapshot.source));
    operator_->setFigures({plainText(one.text, 160).replace(u'&', QStringLiteral(" &")),
                           one.timed ? formatSpan(one.latenessMs) : unknownText(),
                           whatIsOpen(one)});
    // Only an engine knows these.
    stream_->setVisible(!fromFiles());
    stream_->setFigures({formatEventTime(snapshot.source.streamTimeMs),
                         tr("%1 since start-up").arg(formatCount(snapshot.source.recordsFiltered)),
                         bridge_.live() ? closingOf(snapshot) : unknownText(), spillOf(snapshot)});
}

void OperatorsView::drawCharts()
{
    const WallMillis nowMs = bridge_.snapshot()->wallMs;
    const auto& samples = bridge_.history().cluster();
    const auto knows = [this](const ClusterSample& one) { return chosen_ < one.operators.size(); };
    const ClusterSample* pointed =
        sampleAt(samples, cursorMs_ > 0 ? std::min(cursorMs_, nowMs) : nowMs);
    const bool timed = operators_[chosen_].timed;
    const std::array<Course, 4> all = courses(timed);
    for (std::size_t i = 0; i < all.size(); ++i) {
        LoadChartsPanel& chart = *charts_[i];
        const Course& course = all[i];
        chart.setVisible(timed || i < 2);
        const QString words = pointed != nullptr && knows(*pointed)
                                  ? course.format(course.figure(pointed->operators[chosen_]))
                                  : unknownText();
        chart.setWords(words, words);
    }
    if (!turn_.isPending()) drawLines();
}

void OperatorsView::drawLines()
{
    if (!isVisible() || !bridge_.snapshot() || operators_.empty() || fromFiles()) return;
    const std::array<Course, 4> all = courses(operators_[chosen_].timed);
    for (std::size_t i = 0; i < all.size(); ++i) {
        auto points = lineAcross(
            bridge_.history().cluster(), bridge_.time().visible(), [&](const ClusterSample& one) {
                return chosen_ < one.operators.size()
                           ? static_cast<double>(all[i].figure(one.operators[chosen_]))
                           : -1;
            });
        std::erase_if(points, [](const ChartPoint& point) { return point.value < 0; });
        charts_[i]->setTime(bridge_);
        draw(*charts_[i], all[i], std::move(points));
        charts_[i]->setCursor(cursorMs_);
    }
}

}  // namespace foreshard::ui
