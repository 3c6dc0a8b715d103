// The time range, outages and the future, as the window shows them. With PICTURES set to a folder,
// the tests leave screenshots there.
#include "tests/support/history_week.h"
#include "tests/support/scripted_link.h"
#include "tests/support/shown_words.h"
#include "ui/heatmap/heatmap_view.h"
#include "ui/heatmap/heatmap_widget.h"
#include "ui/views/load_charts.h"
#include "ui/views/load_charts_panel.h"
#include "ui/widgets/time_picker.h"
#include "ui/window/main_window.h"
#include "ui/window/status/standing.h"
#include "ui/window/time_strip.h"

#include <QApplication>
#include <QBuffer>
#include <QComboBox>
#include <QDateTimeEdit>
#include <QDialog>
#include <QPainter>
#include <QPushButton>
#include <QSvgGenerator>
#include <QTemporaryDir>
#include <QTest>

using namespace foreshard;
using namespace foreshard::ui;
using namespace Qt::StringLiterals;

namespace {

struct TimeStage {
    EngineBridge bridge;
    Theme theme;
    MainWindow window{bridge, theme, {.persist = false}};
    TimeStrip& strip = *window.findChild<TimeStrip*>();
    TimePicker& picker = *window.findChild<TimePicker*>();

    explicit TimeStage(EngineLink& link) : bridge(link)
    {
        window.resize(1280, 800);
        if (qEnvironmentVariableIsSet("PICTURES")) theme.apply(*qApp, ThemeKind::kDark);
    }
    template <class View>
    View& open(const QString& name)
    {
        window.show();
        window.showView(name);
        QCoreApplication::processEvents();
        strip.refresh();
        if (const QString folder = qEnvironmentVariable("PICTURES"); !folder.isEmpty()) {
            QTest::qWait(600);
            const QString test =
                QString::fromLatin1(QTest::currentTestFunction()).section(u'_', 0, 0);
            window.grab().save(u"%1/%2-%3.png"_s.arg(folder, test, name));
        }
        return *window.findChild<View*>();
    }
    void pick(const QString& range)
    {
        auto* choice = picker.findChild<QComboBox*>();
        Q_EMIT choice->activated(choice->findText(range, Qt::MatchStartsWith));
    }
    void press(WallMillis at)
    {
        strip.refresh();
        QTest::mouseClick(&strip, Qt::LeftButton, {}, {qRound(strip.xOf(at)), 30});
    }
    QString banner() const { return standingOf(bridge, strip.marks()).text; }
};

// SVG keeps painted text as text.
QByteArray paintedSvg(QWidget& widget)
{
    QBuffer buffer;
    QSvgGenerator generator;
    generator.setOutputDevice(&buffer);
    generator.setSize(widget.size());
    QPainter painter(&generator);
    widget.render(&painter);
    painter.end();
    return buffer.data();
}

void playSeconds(ScriptedLink& link, int seconds)
{
    for (int i = 0; i < 2 * seconds; ++i) {
        link.advance(500);
        QCoreApplication::processEvents();
    }
}

// The load peaks at 6.5 nodes in twelve hours.
void addDailyPeak(ClusterSnapshot& snapshot)
{
    CapacitySnapshot& capacity = snapshot.capacity;
    capacity.nowMs = capacity.wallMs = snapshot.wallMs;
    capacity.offeredLoad = 2 * kOneNode;
    capacity.advice.curve.clear();
    for (int hour = 1; hour <= 24; ++hour) {
        const Ppm load = std::max(2'000'000, 6'500'000 - 800'000 * std::abs(hour - 12));
        capacity.advice.curve.push_back(
            {snapshot.wallMs / 60'000 + Minute{60} * hour, load / 10 * 8, load, load / 10 * 11});
    }
    const WallMillis at = snapshot.wallMs + 7 * HistoryWeek::kHourMs;
    capacity.planned = {{.atMs = at, .readyMs = at + 600'000, .fromNodes = 4, .toNodes = 8}};
}

}  // namespace

class TimeRangeTest final : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void initTestCase() { QVERIFY(writeHistoryWeek(path_, week_).ok()); }

    void week_fillsStripChartsAndHeatmap_withALabelledOutage()
    {
        ServedWeek engine(path_, week_);
        TimeStage stage(engine.link());
        QVERIFY(waitForHistory(stage.bridge));
        stage.pick(u"Last 7 days"_s);
        QVERIFY(waitForHistory(stage.bridge));
        QCOMPARE(stage.strip.toMs() - stage.strip.fromMs(), HistoryWeek::kLengthMs);
        QCOMPARE(paintedSvg(stage.open<LoadChartsView>(u"charts"_s)).count("Engine down for 3 h"),
                 4);
        QVERIFY(paintedSvg(stage.strip).contains("Engine down for 3 h"));
        auto& heatmap = stage.open<HeatmapView>(u"heatmap"_s);
        QVERIFY(paintedSvg(heatmap).contains("Engine down for 3 h"));
        const HeatmapGrid& grid = heatmap.grid();
        for (std::size_t column = 0; column < grid.columns(); ++column) {
            const bool down = grid.timeOf(column) > week_.outage().fromMs
                              && grid.timeOf(column + 1) < week_.outage().toMs;
            QCOMPARE(grid.at(0, column).has_value(), !down);
        }
    }

    void rewinding_worksAnywhere_alsoOutsideTheRange()
    {
        ServedWeek engine(path_, week_);
        TimeStage stage(engine.link());
        QVERIFY(waitForHistory(stage.bridge));
        stage.bridge.rewind(week_.failureMs());
        QVERIFY(waitForHistory(stage.bridge));
        const SnapshotPtr then = stage.bridge.snapshot();
        QCOMPARE(then->nodes.at(3).state, NodeState::kDead);
        QCOMPARE(then->shards.at(3).actual, week_.snapshotAt(week_.failureMs()).shards[3].actual);
        QCOMPARE(then->raft.term, 1U);
        QCOMPARE(then->events.size(), 1U);
        QVERIFY(openHistoryWeek(stage.bridge) && !stage.bridge.paused());
        stage.open<LoadChartsView>(u"charts"_s);
        stage.press(week_.endMs - 30 * HistoryWeek::kHourMs);
        QVERIFY(stage.bridge.rewound());
        QCOMPARE(stage.bridge.snapshot()->shards.size(), week_.shards);
        QCOMPARE(stage.bridge.snapshot()->raft.leader, 1U);
        stage.bridge.rewind(week_.outage().fromMs + 1000);
        QVERIFY(stage.banner().contains(u"Engine down for 3 h"));
    }

    void absoluteRange_isChecked_shown_andLeftForLive()
    {
        ServedWeek engine(path_, week_);
        TimeStage stage(engine.link());
        QVERIFY(waitForHistory(stage.bridge));
        stage.pick(u"Custom"_s);
        auto* dialog = stage.picker.findChild<QDialog*>();
        const auto edits = dialog->findChildren<QDateTimeEdit*>();
        const WallRange range{week_.endMs - 84 * HistoryWeek::kHourMs,
                              week_.endMs - 60 * HistoryWeek::kHourMs};
        edits[1]->setDateTime(QDateTime::fromMSecsSinceEpoch(range.toMs, Qt::UTC));
        QVERIFY(!dialog->findChild<QPushButton*>()->isEnabled());
        edits[0]->setDateTime(QDateTime::fromMSecsSinceEpoch(range.fromMs, Qt::UTC));
        dialog->findChild<QPushButton*>()->click();
        QVERIFY(waitForHistory(stage.bridge));
        QCOMPARE(stage.bridge.snapshot()->wallMs, range.toMs);
        QCOMPARE(stage.open<LoadChartsView>(u"charts"_s)
                     .findChild<LoadChartsPanel*>()
                     ->overlay()
                     ->content()
                     .scale.past,
                 range);
        stage.bridge.setPaused(false);
        QCOMPARE(stage.picker.findChild<QComboBox*>()->currentText(), u"Last 5 minutes"_s);
        stage.bridge.time().zoom({1000, 9000});
        QTRY_VERIFY_WITH_TIMEOUT(showsText(stage.picker, u"No history in this range"_s), 30'000);
    }

    void missingHistory_isReported_andLiveDataStays()
    {
        ServedWeek engine(path_ + ".missing", week_);
        TimeStage stage(engine.link());
        stage.window.show();
        QVERIFY(!waitForHistory(stage.bridge));
        QVERIFY(showsText(stage.picker, u"History unavailable"_s));
        QCOMPARE(stage.bridge.history().cluster().size(), 1U);
    }

    void restart_isInTheNewsLine_despiteTheElection()
    {
        ScriptedLink link;
        TimeStage stage(link);
        playSeconds(link, 30);
        link.setEdit([restartMs = link.latest()->wallMs + 9000](ClusterSnapshot& snapshot) {
            snapshot.seq -= 300;
            snapshot.wallMs += 8500;
            snapshot.events = {
                {1, restartMs + 1, {}, EventKind::kEngine, "member 0 leads in term 2"}};
        });
        playSeconds(link, 20);
        QCOMPARE(stage.bridge.history().outages().back().kind, OutageKind::kEngineDown);
        stage.bridge.selectShard(ShardId{2});
        QVERIFY(
            paintedSvg(stage.open<LoadChartsView>(u"charts"_s)).contains("Engine down for 9.0 s"));
    }

    void line_isNotInterpolatedAcrossAnOutage()
    {
        QCOMPARE(heldAtOutages({{0, 1}, {100, 9}}, {{20, 70}}),
                 (std::vector<ChartPoint>{{0, 1}, {20, 1}, {70, 9}, {100, 9}}));
    }

    void sparseHistory_isNotThinnedForDenseRecentSamples()
    {
        std::vector<NodeSample> samples;
        for (WallMillis at = 0; at < 1'003'000; at += at < 1'000'000 ? 10'000 : 1)
            samples.push_back({at});
        const auto points =
            lineAcross(samples, {0, 1'003'000}, [](const NodeSample&) { return 1.0; });
        QCOMPARE(points.at(99).timeMs, 990'000);
        QVERIFY(points.size() <= kChartPointsMax);
    }

    void liveCharts_allFollowThePresent()
    {
        ScriptedLink link;
        TimeStage stage(link);
        const auto& charts = stage.open<LoadChartsView>(u"charts"_s);
        for (int tick = 0; tick < 14; ++tick) {
            link.advance(100);
            QCoreApplication::processEvents();
            for (const auto* panel : charts.findChildren<LoadChartsPanel*>())
                QVERIFY(link.latest()->wallMs - panel->overlay()->content().scale.past.toMs < 800);
        }
    }

    void future_isShownByAPressRightOfNow_andMarked()
    {
        ScriptedLink link;
        link.setEdit(addDailyPeak);
        TimeStage stage(link);
        playSeconds(link, 60);
        stage.open<HeatmapView>(u"heatmap"_s);
        QVERIFY(paintedSvg(stage.strip).contains("8 nodes"));
        stage.press(link.latest()->wallMs + 12 * HistoryWeek::kHourMs);
        const WallMillis at = stage.bridge.snapshot()->wallMs;
        playSeconds(link, 1);
        QVERIFY(stage.bridge.showsFuture() && !stage.bridge.rewound());
        QCOMPARE(stage.bridge.snapshot()->wallMs, at);
        QVERIFY(sampleOf(*stage.bridge.snapshot()).load > 6 * kOneNode);
        QVERIFY(stage.banner().startsWith(u"Forecast for") && stage.banner().endsWith(u": 8."));
        QCOMPARE(stage.open<HeatmapView>(u"heatmap"_s).grid().shown().forecast.size(), 16U);
        auto& charts = stage.open<LoadChartsView>(u"charts"_s);
        QVERIFY(showsText(charts, u"capacity 800 %"_s) && paintedSvg(charts).contains("8 nodes"));
        stage.press(link.latest()->wallMs);
        QVERIFY(!stage.bridge.paused() && stage.bridge.snapshot() == link.latest());
    }

    void shortForecast_isReachedByKeys_andEndsWithTheEngine()
    {
        ScriptedLink link;
        TimeStage stage(link);
        playSeconds(link, 2);
        stage.strip.refresh();
        QTest::keyClick(&stage.strip, Qt::Key_Right);
        playSeconds(link, 5);
        QCOMPARE(stage.bridge.snapshot()->wallMs, link.latest()->wallMs + 1000);
        QTest::keyClick(&stage.strip, Qt::Key_Left);
        QVERIFY(!stage.bridge.paused());
        QTest::keyClick(&stage.strip, Qt::Key_Right);
        link.setEngine(EngineState::kDone, true);
        playSeconds(link, 1);
        QVERIFY(!stage.bridge.showsFuture());
    }

private:
    QTemporaryDir folder_;
    std::string path_ = folder_.path().toStdString() + "/week";
    HistoryWeek week_{.shards = 16, .bytesMax = 2U << 20U};
};

QTEST_MAIN(TimeRangeTest)
#include "tst_time_range.moc"
