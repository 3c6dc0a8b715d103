// What the pages find for somebody: results by key, where a record is and what became of it.
#include "tests/support/console_bench.h"
#include "tests/support/shown_words.h"
#include "tests/support/still_link.h"
#include "ui/bridge/health/health.h"
#include "ui/models/locate_hits_model.h"
#include "ui/theme/formatting.h"
#include "ui/views/correlation_start.h"
#include "ui/views/correlation_view.h"
#include "ui/views/operators_view.h"
#include "ui/views/record_life.h"
#include "ui/views/result_chart_panel.h"
#include "ui/views/results_view.h"
#include "ui/views/save_page.h"
#include "ui/widgets/event_time_bars.h"
#include "ui/window/main_window.h"

#include <QComboBox>
#include <QHeaderView>
#include <QLineEdit>
#include <QPushButton>
#include <QTableView>
#include <QToolButton>
#include <QtTest>

using namespace foreshard;
using namespace foreshard::ui;

namespace {

// Results of two keys; remembers what was asked.
struct FakeResults {
    std::vector<ResultQuestion> asked;

    void answerFor(EngineBridge& bridge)
    {
        bridge.insight().results = [this](const ResultQuestion& question) -> Work<ResultRows> {
            asked.push_back(question);
            return [](const WorkWatch&) -> Result<ResultRows> {
                ResultRows rows;
                rows.headers = {"key", "count"};
                rows.rows = {{"C-17", "12"}, {"<b>C-18</b>", "9"}};
                rows.keyOfRow = {"C-17", "<b>C-18</b>"};
                rows.kinds = {ColumnKind::kText, ColumnKind::kNumber};
                rows.operators = {
                    {"daily", "window:tumbling?size=1d", true, 0, kDayMs, 0, {3, 4, 5}},
                    {"top", "topk"}};
                rows.fitting = 2;
                rows.all = 40;
                return rows;
            };
        };
    }
};

QByteArray exported(const QWidget& page) { return csvOf(*tableOf(page)->model()); }

LocateHit hit(std::uint64_t checkpoint)
{
    LocateHit one;
    one.verified = true;
    one.shard = ShardId{3};
    one.box = BoxId{2};
    one.n = 5;
    one.lastOffset = 1234;
    one.checkpoint = CheckpointId{checkpoint};
    return one;
}

}  // namespace

class FindingTest final : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void results_areReadWhenThePageIsShown_searched_andSorted()
    {
        ConsoleBench bench;
        bench.run(5);
        FakeResults results;
        results.answerFor(bench.bridge);
        ResultsView view(bench.bridge, bench.theme);
        view.show();
        auto* table = view.findChild<QTableView*>();
        QTRY_COMPARE(table->model()->rowCount(), 2);
        QCOMPARE(table->model()->index(1, 0).data().toString(), QStringLiteral("<b>C-18</b>"));
        QVERIFY(showsText(view, QStringLiteral("2 of 40 rows, read at ")));
        view.search(QStringLiteral("c-1"));
        QCOMPARE(results.asked.back().words, std::string("c-1"));
        Q_EMIT table->horizontalHeader()->sectionClicked(1);
        QCOMPARE(results.asked.back().by, std::optional<std::size_t>(1));
        Q_EMIT table->horizontalHeader()->sectionClicked(1);
        QVERIFY(!results.asked.back().by);
        Bytes wanted;
        connect(&view, &ResultsView::keyWanted, this, [&](const Bytes& key) { wanted = key; });
        Q_EMIT table->activated(table->model()->index(0, 0));
        QCOMPARE(wanted, Bytes("C-17"));
    }

    void results_ofAPausedMoment_areThoseOfItsOffset()
    {
        ConsoleBench bench;
        bench.run(5);
        FakeResults results;
        results.answerFor(bench.bridge);
        bench.bridge.setPaused(true);
        ResultsView view(bench.bridge, bench.theme);
        view.show();
        const Offset shown = bench.bridge.snapshot()->source.nextOffset;
        QVERIFY(shown > 0);
        QCOMPARE(results.asked.back().asOf, std::optional<Offset>(shown));
    }

    void results_ofARecording_sayThatItHasNone()
    {
        ConsoleBench bench;
        bench.run(5);
        ResultsView view(bench.bridge, bench.theme);
        view.show();
        QVERIFY(showsText(view, QStringLiteral("A recording contains no records")));
    }

    void results_ofAnotherOperator_areAskedForInItsOwnOrder()
    {
        ConsoleBench bench;
        bench.run(5);
        FakeResults results;
        results.answerFor(bench.bridge);
        ResultsView view(bench.bridge, bench.theme);
        view.show();
        auto* choice = view.findChild<QComboBox*>();
        QTRY_COMPARE(choice->count(), 2);
        Q_EMIT view.findChild<QTableView*>()->horizontalHeader()->sectionClicked(1);
        QTest::keyClick(choice, Qt::Key_Down);
        QCOMPARE(results.asked.back().name, std::string("top"));
        QVERIFY(!results.asked.back().by);
    }

    void chartOfWindows_isReadByKeys_andAsATable()
    {
        const Theme theme;
        ResultChartPanel panel(theme, nullptr);
        panel.setBars({0, kDayMs, 2 * kDayMs, {{"sum(x)", Fold::kSum, {4, std::nullopt, -2.5}}}});
        panel.show();
        auto* bars = panel.findChild<EventTimeBars*>();
        QTest::keyClick(bars, Qt::Key_End);
        QCOMPARE(bars->accessibleDescription(),
                 QStringLiteral("1 d from 1970-01-03 00:00:00 UTC: -2.5, still open"));
        panel.findChild<QToolButton*>()->click();
        QVERIFY(tableOf(panel)->isVisible());
        QVERIFY(exported(panel).contains("\"1970-01-01 00:00:00\",\"4\""));
    }

    void chartOfWindows_drawsAnyTimeAndAnyNumber()
    {
        const Theme theme;
        ResultChartPanel panel(theme, nullptr);
        for (const std::int64_t stepMs : {std::int64_t{1}, 2'000'000 * kDayMs}) {
            for (const double size : {0.0, 5e-324, 1.7e308}) {
                panel.setBars(
                    {-62'135'596'800'001, stepMs, kNeverMs, {{"x", Fold::kSum, {size, -size}}}});
                QVERIFY(!panel.grab().isNull());
            }
        }
    }

    void operators_ofAPastMoment_haveItsFigures()
    {
        ConsoleBench bench{ScriptedLink({.windows = true})};
        bench.run(20);
        OperatorsView view(bench.bridge, bench.theme);
        view.show();
        const SnapshotPtr then = bench.bridge.snapshot();
        const QByteArray table = exported(view);
        const QString closing = figure(view, QStringLiteral("Closing windows"));
        QVERIFY2(table.contains("\"visits\",\"2015-05-17 10:06:20\",\"10 s\",\"900\""), table);
        QVERIFY(closing.contains(QStringLiteral("of a node")));
        bench.run(30);
        QVERIFY(exported(view) != table);
        bench.bridge.rewind(then->wallMs);
        QCOMPARE(exported(view), table);
        QCOMPARE(figure(view, QStringLiteral("Closing windows")), closing);
        QCOMPARE(figure(view, QStringLiteral("Filtered out")),
                 formatCount(then->source.recordsFiltered) + QStringLiteral(" since start-up"));
        QCOMPARE(bench.bridge.snapshot()->source.nextOffset, then->source.nextOffset);
    }

    void operator_leadsToItsResults()
    {
        ConsoleBench bench{ScriptedLink({.windows = true})};
        bench.run(5);
        FakeResults results;
        results.answerFor(bench.bridge);
        MainWindow window(bench.bridge, bench.theme,
                          {.startView = QStringLiteral("operators"), .persist = false});
        window.show();
        auto* table = window.findChild<OperatorsView*>()->findChild<QTableView*>();
        QTest::keyClick(table, Qt::Key_Down);
        QTest::keyClick(table, Qt::Key_Return);
        QCOMPARE(window.currentView(), QStringLiteral("results"));
        QCOMPARE(results.asked.back().name, std::string("once"));
    }

    void operators_ofADirectory_areWorkedOutOnce()
    {
        StillLink link(EngineSight::kEnded);
        EngineBridge bridge(link);
        FakeResults results;
        results.answerFor(bridge);
        const Theme theme;
        OperatorsView view(bridge, theme);
        view.show();
        QTRY_VERIFY(showsText(view, QStringLiteral("Late records for daily: 5")));
        QCOMPARE(results.asked.size(), std::size_t{1});
        bridge.rewind(StillLink::kNewestMs - 3000);
        QVERIFY(showsText(view, QStringLiteral("are stored for this moment")));
    }

    void operators_thatCannotBe_areShownWithinBounds()
    {
        StillLink link(EngineSight::kLive);
        link.edit([](ClusterSnapshot& snapshot) {
            const std::string name = "<b>\x1b" + std::string(9000, 'x');
            snapshot.operators.assign(500, {name,
                                            name,
                                            true,
                                            INT64_MAX,
                                            INT64_MAX,
                                            INT64_MIN,
                                            {UINT64_MAX, 0, UINT64_MAX, 0, UINT64_MAX}});
            snapshot.source.streamTimeMs = INT64_MIN;
        });
        EngineBridge bridge(link);
        const Theme theme;
        OperatorsView view(bridge, theme);
        view.show();
        QTRY_COMPARE(tableOf(view)->model()->rowCount(), 16);
        QCOMPARE(bridge.history().cluster().back().operators.size(), std::size_t{16});
        QCOMPARE(tableOf(view)->model()->index(0, 1).data().toString(), unknownText());
        QVERIFY(!exported(view).contains('\x1b'));
        QVERIFY(!view.grab().isNull());
        QVERIFY(view.minimumSizeHint().width() < 900);
    }

    void lateRecords_areAnAlertAboveOneInAHundred()
    {
        ClusterSnapshot snapshot;
        snapshot.source.nextOffset = 1000;
        snapshot.operators.emplace_back().figures.late = 10;
        QCOMPARE(healthOf(snapshot).back().text, QStringLiteral("10 records late"));
        QVERIFY(!healthOf(snapshot).back().wrong);
        snapshot.operators.emplace_back().figures.late = 11;
        QVERIFY(healthOf(snapshot).front().wrong);
        QCOMPARE(healthOf(snapshot).front().target.page, QStringLiteral("operators"));
    }

    void recordsLife_isToldUpToTheSink()
    {
        ConsoleBench bench;
        bench.run(20);
        ClusterSnapshot now = *bench.bridge.newest();
        now.shards[3].applied = 9;
        now.sink.uri = "file:out.csv";
        const QString safe = lifeOf(hit(7), now);
        QVERIFY2(safe.contains(QStringLiteral("applied; current owner: node")), qPrintable(safe));
        QVERIFY(safe.contains(QStringLiteral("covered by the shard's latest checkpoint")));
        QVERIFY(safe.endsWith(QStringLiteral("delivery to the sink is not known")));
        now.shards[3].lastCheckpoint.n = 4;
        now.shards[3].applied = 4;
        const QString fresh = lifeOf(hit(0), now);
        QVERIFY2(fresh.contains(QStringLiteral("not applied yet")), qPrintable(fresh));
        QVERIFY(fresh.contains(QStringLiteral("would be replayed")));
    }

    void correlation_offersBusyKeys_andChecksWhatIsStored()
    {
        ConsoleBench bench;
        bench.run(20);
        bench.bridge.insight().verify = []() -> Work<std::string> {
            return [](const WorkWatch&) -> Result<std::string> {
                return std::string("No problems found: 5 records");
            };
        };
        CorrelationStart start(bench.bridge, bench.theme);
        start.resize(900, 600);
        start.show();
        const auto tables = start.findChildren<QTableView*>();
        QCOMPARE(tables.size(), 2);
        QCOMPARE(tables[1]->model()->rowCount(), 16);
        start.findChild<QPushButton*>()->click();
        QTRY_VERIFY(showsText(start, QStringLiteral("No problems found: 5 records")));
    }

    void correlation_showsTheLine_andWhereItIs()
    {
        ConsoleBench bench;
        bench.run(5);
        CorrelationView view(bench.bridge, bench.theme);
        view.resize(1000, 600);
        view.show();
        view.searchKey("C-1017");
        bench.run(1);
        const auto* table = view.findChild<QTableView*>(QStringLiteral("hits"));
        const QAbstractItemModel& rows = *table->model();
        QVERIFY(!table->isColumnHidden(LocateHitsModel::kLine));
        QVERIFY(rows.index(0, LocateHitsModel::kLine)
                    .data()
                    .toString()
                    .startsWith(QStringLiteral("order,C-1017")));
        QVERIFY(showsText(view, QStringLiteral("0000000000.seg at 4096")));
        view.findChild<QTableView*>(QStringLiteral("hits"))->selectRow(1);
        QVERIFY(showsText(view, QStringLiteral("0000000001.seg at 8192")));
    }

    void results_areComparedWithTheHighest()
    {
        ConsoleBench bench;
        bench.run(5);
        FakeResults results;
        results.answerFor(bench.bridge);
        ResultsView view(bench.bridge, bench.theme);
        view.show();
        const QAbstractItemModel& rows = *view.findChild<QTableView*>()->model();
        QTRY_COMPARE(rows.rowCount(), 2);
        QCOMPARE(rows.columnCount(), 3);
        QCOMPARE(rows.index(0, 2).data().toString(), QStringLiteral("100 %"));
        QCOMPARE(rows.index(1, 2).data().toString(), QStringLiteral("75 %"));
    }
};

QTEST_MAIN(FindingTest)
#include "tst_finding.moc"
