// The views beside the board: the export, the charts' numbers and the search's states.
#include "tests/support/console_bench.h"
#include "tests/support/held_rehearsal.h"
#include "tests/support/shown_words.h"
#include "ui/cluster/leader_rules.h"
#include "ui/cluster/raft_view.h"
#include "ui/forecast/forecast_view.h"
#include "ui/timeline/timeline_view.h"
#include "ui/views/correlation_view.h"
#include "ui/views/events_view.h"
#include "ui/views/load_charts.h"
#include "ui/views/load_charts_data.h"
#include "ui/views/load_charts_panel.h"
#include "ui/widgets/rehearsal_card.h"

#include <QAbstractItemModelTester>
#include <QChartView>
#include <QClipboard>
#include <QComboBox>
#include <QLineEdit>
#include <QLineSeries>
#include <QMenu>
#include <QPushButton>
#include <QSignalSpy>
#include <QStackedWidget>
#include <QTableView>
#include <QTemporaryDir>
#include <QThreadPool>
#include <QToolButton>
#include <QtTest>

#include <set>

using namespace foreshard;
using namespace foreshard::ui;

namespace {

// The page shows a proposal that waits for an answer.
struct OpenProposal {
    OpenProposal()
    {
        view.show();
        bench.run(22);
    }

    ConsoleBench bench;
    std::shared_ptr<HeldRehearsal> rehearsal = rehearseWhenTold(bench.bridge);
    ForecastView view{bench.bridge, bench.theme};
};

}  // namespace

class ViewsTest : public QObject {
    Q_OBJECT
private Q_SLOTS:
    void exportCsv_withAFilter_writesTheRowsShown();
    void exportCsv_intoNoFolder_saysWhatToDo();
    void event_thatNamesItsShard_isAskedAbout();
    void shardMap_namesTheEntryThatGaveEachShardItsNode();
    void members_one_saysWhatThatMeans();
    void search_byKey_showsItsHits();
    void search_refused_showsTheMessage();
    void search_withoutHits_saysSo();
    void search_lostLink_isAnError();
    void decimate_manySamples_keepsThePeak();
    void stepped_twoValues_makesACorner();
    void charts_tenMinutes_stayBelowTheirPoints();
    void charts_showTheShardTimeAndTableThatAreChosen();
    void charts_tableOfAnotherShard_staysAValidModel();
    void events_findKey_leadsToTheFilter();
    void hits_copyKey_copiesTheChosenRows();
    void forecast_openProposal_isRehearsed_withoutAWaitingWindow();
    void forecast_rehearsalOfAProposalThatIsGone_isNotShown();
    void views_withoutAnEngine_sayWhatWouldBeHere();
};

void ViewsTest::forecast_openProposal_isRehearsed_withoutAWaitingWindow()
{
    OpenProposal open;
    QTest::keyClick(&open.view, Qt::Key_R);
    QVERIFY(showsText(open.view, QStringLiteral("Rehearsing")));
    QCOMPARE(open.rehearsal->steps, std::vector<PlanStep>({{PlanStepKind::kSplit, {5}, {2}}}));
    open.bench.run(2);  // the window lives on
    open.rehearsal->curtain.release();
    QTRY_VERIFY(showsText(open.view, QStringLiteral("last 60 s")));
    for (const char* text : {"without the plan", "node 1: 84 %", "1.50 s", "node 2: 51 %", "none"})
        QVERIFY2(showsText(open.view, QString::fromLatin1(text)), text);
}

void ViewsTest::forecast_rehearsalOfAProposalThatIsGone_isNotShown()
{
    OpenProposal open;
    open.view.rehearseAction()->trigger();
    open.bench.bridge.send(DecideCommand{2, false}, QStringLiteral("reject"));
    open.bench.run(5);
    QVERIFY(!open.view.rehearseAction()->isEnabled());
    open.rehearsal->curtain.release();
    QThreadPool::globalInstance()->waitForDone();
    open.bench.run(2);
    QVERIFY(open.view.findChild<RehearsalCard*>()->isHidden());
    QVERIFY(!showsText(open.view, QStringLiteral("Rehears")));
}

void ViewsTest::exportCsv_withAFilter_writesTheRowsShown()
{
    ConsoleBench bench;
    bench.runEventfully();
    EventsView view{bench.bridge, bench.theme};
    view.show();
    view.findChild<QLineEdit*>()->setText(QStringLiteral("killed"));
    QTemporaryDir folder;
    const QString path = folder.filePath(QStringLiteral("rows.csv"));
    QVERIFY(view.exportCsv(path).ok());
    QFile file{path};
    QVERIFY(file.open(QIODevice::ReadOnly));
    const QList<QByteArray> lines = file.readAll().trimmed().split('\n');
    QVERIFY(lines.size() >= 2);
    QVERIFY(lines[0].startsWith("\"Time (UTC)\","));
    for (qsizetype i = 1; i < lines.size(); ++i)
        QVERIFY(lines[i].contains("killed"));
}

void ViewsTest::event_thatNamesItsShard_isAskedAbout()
{
    ConsoleBench bench;
    bench.runEventfully();
    EventsView view{bench.bridge, bench.theme};
    view.show();
    const QSignalSpy asked(&view, &EventsView::whyRequested);
    view.findChild<QLineEdit*>()->setText(QStringLiteral("killed"));  // of a node
    QTableView* table = nullptr;
    for (auto* one : view.findChildren<QTableView*>())
        if (one->accessibleName().startsWith(QStringLiteral("Events"))) table = one;
    QVERIFY(table != nullptr);
    Q_EMIT table->activated(table->model()->index(0, 0));
    QCOMPARE(asked.size(), 0);
    bench.bridge.selectShard({9});
    Q_EMIT table->activated(table->model()->index(0, 0));
    QCOMPARE(asked.back().front().value<ShardId>(), ShardId{9});
    view.findChild<QLineEdit*>()->setText(QStringLiteral("shard 3"));
    Q_EMIT table->activated(table->model()->index(0, 0));
    QCOMPARE(asked.back().front().value<ShardId>(), ShardId{3});
    QVERIFY(asked.back().back().value<WallMillis>() > 0);
}

void ViewsTest::exportCsv_intoNoFolder_saysWhatToDo()
{
    ConsoleBench bench;
    const EventsView view{bench.bridge, bench.theme};
    const Status status = view.exportCsv(QStringLiteral("no-such-folder/rows.csv"));
    QVERIFY(!status.ok());
    QVERIFY(status.error().message.find("choose another folder") != std::string::npos);
}

void ViewsTest::shardMap_namesTheEntryThatGaveEachShardItsNode()
{
    ConsoleBench bench;
    RaftView view{bench.bridge, bench.theme};
    view.resize(1300, 800);
    view.show();
    moveConfirmed(bench.bridge, {ShardId{3}}, NodeId{1});
    bench.run(30);
    for (const auto* table : view.findChildren<QTableView*>()) {
        if (!table->accessibleName().startsWith(QStringLiteral("Shard map"))) continue;
        const QAbstractItemModel& rows = *table->model();
        QCOMPARE(rows.index(3, 1).data().toString(), QStringLiteral("node 1"));
        QCOMPARE(rows.index(4, 3).data().toString(), QStringLiteral("1"));
        QVERIFY(rows.index(3, 3).data().toString() != QStringLiteral("1"));
        return;
    }
    QFAIL("no shard map");
}

void ViewsTest::members_one_saysWhatThatMeans()
{
    RaftSnapshot raft;
    raft.members.push_back({.id = 1, .role = RaftRole::kLeader, .match = 9, .lastHeardMs = 0});
    QVERIFY(membershipText(raft).startsWith(QStringLiteral("1 member: commits are durable")));
    raft.members.push_back({.id = 2, .role = RaftRole::kFollower, .match = 9, .lastHeardMs = 5});
    raft.members.push_back({.id = 3, .role = RaftRole::kFollower, .match = 8, .lastHeardMs = 5});
    QVERIFY(membershipText(raft).contains(QStringLiteral("1 may fail")));
}

void ViewsTest::search_byKey_showsItsHits()
{
    ConsoleBench bench;
    bench.run(5);
    CorrelationView view{bench.bridge, bench.theme};
    view.show();
    view.searchKey("sensor-42");
    bench.run(5);
    QVERIFY(showsText(view, QStringLiteral("Key sensor-42, in frames: 2 verified, 1 maybe")));
    QVERIFY(showsText(view, QStringLiteral("24 segments checked, 3 candidates")));
}

void ViewsTest::search_refused_showsTheMessage()
{
    ConsoleBench bench;
    bench.run(5);
    CorrelationView view{bench.bridge, bench.theme};
    view.show();
    bench.link.refuseNext(Errc::kCorrupt, "locate: box 1 is damaged: verify it");
    view.searchOffset(17);
    bench.run(5);
    QVERIFY(showsText(view, QStringLiteral("box 1 is damaged")));
    bench.link.fillQueue();
    view.searchOffset(18);
    QVERIFY(showsText(view, QStringLiteral("queue is full")));
}

void ViewsTest::search_withoutHits_saysSo()
{
    ConsoleBench bench;
    bench.run(5);
    CorrelationView view{bench.bridge, bench.theme};
    view.show();
    view.searchKey({});
    bench.run(5);
    QVERIFY(showsText(view, QStringLiteral("was not found")));
}

void ViewsTest::search_lostLink_isAnError()
{
    ConsoleBench bench;
    bench.run(5);
    CorrelationView view{bench.bridge, bench.theme};
    view.show();
    view.searchKey("a");
    bench.link.takeReplies();  // the answer never arrives
    bench.link.setState(LinkState::kLost, "gone");
    QCoreApplication::processEvents();
    QVERIFY(showsText(view, QStringLiteral("connection to the engine was lost")));
}

void ViewsTest::decimate_manySamples_keepsThePeak()
{
    std::vector<LoadSample> samples(6'000);
    for (std::size_t i = 0; i < samples.size(); ++i) {
        samples[i].wallMs = static_cast<WallMillis>(i) * 100;
        samples[i].actual = i == 3'456 ? 990 : 100;
    }
    const auto points = decimate(samples, 0, 600'000, 600,
                                 [](const LoadSample& one) { return double(one.actual); });
    QVERIFY(points.size() <= 600);
    QVERIFY(std::any_of(points.begin(), points.end(),
                        [](const ChartPoint& point) { return point.value == 990; }));
    QVERIFY(std::is_sorted(points.begin(), points.end(),
                           [](const auto& a, const auto& b) { return a.timeMs < b.timeMs; }));
}

void ViewsTest::stepped_twoValues_makesACorner()
{
    const std::vector<ChartPoint> line{{0, 500}, {1, 500}, {2, 500}, {3, 100}, {4, 100}};
    const std::vector<ChartPoint> corners{{0, 500}, {2, 500}, {3, 500}, {3, 100}, {4, 100}};
    QCOMPARE(stepped(line), corners);
    QCOMPARE(axisEnd(37, 20), 40.0);
    QCOMPARE(axisEnd(5, 20), 20.0);
}

void ViewsTest::charts_tenMinutes_stayBelowTheirPoints()
{
    ConsoleBench bench;
    bench.run(300);
    LoadChartsView view{bench.bridge, bench.theme};
    view.resize(1280, 800);
    view.show();
    bench.bridge.selectShard(ShardId{2});
    bench.run(5);
    for (const QChartView* chart : view.findChildren<QChartView*>()) {
        QVERIFY(!chart->accessibleName().isEmpty());
        QVERIFY(!chart->accessibleDescription().isEmpty());
        int points = 0;
        for (const QAbstractSeries* series : chart->chart()->series())
            if (const auto* line = qobject_cast<const QLineSeries*>(series); line != nullptr) {
                points += line->count();
                QVERIFY(static_cast<std::size_t>(line->count()) <= 2 * kChartPointsMax);
            }
        QVERIFY(points > 0);
    }
}

void ViewsTest::charts_showTheShardTimeAndTableThatAreChosen()
{
    ConsoleBench bench;
    bench.run(100);
    LoadChartsView view{bench.bridge, bench.theme};
    view.resize(1280, 800);
    view.show();
    for (auto* box : view.findChildren<QComboBox*>())
        if (box->accessibleName() == QStringLiteral("Shown in the chart")) Q_EMIT box->activated(7);
    QCOMPARE(bench.bridge.selectedShard(), std::optional(ShardId{7}));
    const WallMillis now = bench.bridge.snapshot()->wallMs;
    Q_EMIT view.findChild<LoadChartsPanel*>()->rangeDragged(now - 6'000, now - 2'000);
    QCOMPARE(bench.bridge.time().visible(), (WallRange{now - 6'000, now - 2'000}));
    for (auto* button : view.findChildren<QToolButton*>())
        if (button->isVisible()) button->click();  // "Show all again" and "Show as table"
    QVERIFY(!bench.bridge.time().isAbsolute());
    QVERIFY(view.findChild<QTableView*>()->isVisible());
}

void ViewsTest::charts_tableOfAnotherShard_staysAValidModel()
{
    ConsoleBench bench;
    bench.run(50);
    LoadChartsView view{bench.bridge, bench.theme};
    view.show();
    auto* table = view.findChild<QTableView*>()->model();
    const QAbstractItemModelTester tester(table);
    for (const std::uint32_t shard : {2U, 9U}) {
        bench.bridge.selectShard({shard});
        const int before = table->rowCount();
        bench.run(40);
        QVERIFY(table->rowCount() > before);
    }
}

void ViewsTest::events_findKey_leadsToTheFilter()
{
    ConsoleBench bench;
    bench.run(5);
    EventsView view{bench.bridge, bench.theme};
    view.show();
    QVERIFY(QTest::qWaitForWindowActive(&view));
    for (auto* table : view.findChildren<QTableView*>())
        if (table->isVisible()) table->setFocus();
    QTest::keySequence(QApplication::focusWidget(), QKeySequence::Find);
    QVERIFY(view.findChild<QLineEdit*>()->hasFocus());
}

void ViewsTest::hits_copyKey_copiesTheChosenRows()
{
    ConsoleBench bench;
    bench.run(5);
    CorrelationView view{bench.bridge, bench.theme};
    view.show();
    view.searchKey("sensor-42");
    bench.run(5);
    for (auto* table : view.findChildren<QTableView*>()) {
        if (!table->isVisible() || table->model()->rowCount() != 3) continue;
        table->setFocus();
        table->selectRow(1);
        QTest::keySequence(table, QKeySequence::Copy);
        const QString cell = table->model()->index(1, 0).data().toString();
        QVERIFY(QApplication::clipboard()->text().contains(cell));
        return;
    }
    QFAIL("no table of hits");
}

void ViewsTest::views_withoutAnEngine_sayWhatWouldBeHere()
{
    ConsoleBench bench;
    TimelineView timeline{bench.bridge, bench.theme};
    LoadChartsView charts{bench.bridge, bench.theme};
    RaftView raft{bench.bridge, bench.theme};
    CorrelationView correlation{bench.bridge, bench.theme};
    EventsView events{bench.bridge, bench.theme};
    QVERIFY(showsText(timeline, QStringLiteral("No shards yet")));
    QVERIFY(showsText(charts, QStringLiteral("No load data yet")));
    QVERIFY(showsText(raft, QStringLiteral("No control log yet")));
    QVERIFY(showsText(correlation, QStringLiteral("Find the shard, buffer box")));
    QVERIFY(showsText(events, QStringLiteral("No events yet")));
}

QTEST_MAIN(ViewsTest)
#include "tst_views.moc"
