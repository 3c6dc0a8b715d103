// Row accounts, results and traces of real SQL jobs, over a connection.
#include "app/links/archive_link.h"
#include "tests/engine/cluster/replica/nats_rig.h"
#include "tests/ui/rows/rows_rig.h"
#include "ui/bridge/health/waiting_rows.h"
#include "ui/overview/rows_view.h"
#include "ui/views/correlation_view.h"
#include "ui/views/overview_view.h"
#include "ui/views/result_chart_panel.h"
#include "ui/views/results_view.h"
#include "ui/window/status/status_message_bar.h"

#include <QAction>
#include <QCheckBox>
#include <QComboBox>
#include <QLineEdit>
#include <QPushButton>
#include <QTableView>

#include <filesystem>
#include <nats/nats.h>

using namespace foreshard;
using namespace foreshard::ui;
using namespace Qt::StringLiterals;

namespace {

using Counts = QList<std::uint64_t>;

constexpr const char* kViews = R"(SET on_error = 'skip';
CREATE TABLE t (id BIGINT, k TEXT, v BIGINT, ts TIMESTAMPTZ(3),
    WATERMARK FOR ts AS ts - INTERVAL '1' SECOND) WITH (uri = 'csv:t.csv');
CREATE MATERIALIZED VIEW tens AS SELECT window_start, upper(k) AS k, sum(v) AS n
    FROM tumble(t, ts, INTERVAL '10' SECOND) WHERE v >= 10 GROUP BY window_start, window_end, k;
CREATE MATERIALIZED VIEW hops AS SELECT window_end, k, count(*) AS n
    FROM hop(t, ts, INTERVAL '10' SECOND, INTERVAL '20' SECOND)
    GROUP BY window_start, window_end, k;
CREATE MATERIALIZED VIEW visits AS SELECT window_start, window_end, k, count(*) AS n
    FROM session(t, ts, INTERVAL '5' SECOND) GROUP BY window_start, window_end, k;
CREATE MATERIALIZED VIEW sums AS SELECT id, sum(v) OVER (PARTITION BY k ORDER BY ts) AS n FROM t;
CREATE MATERIALIZED VIEW best AS SELECT id FROM (SELECT id, row_number() OVER (
    PARTITION BY window_start, window_end ORDER BY v DESC) AS r
    FROM tumble(t, ts, INTERVAL '10' SECOND)) AS ranked WHERE r = 1;
CREATE MATERIALIZED VIEW pairs AS SELECT a.v + b.v AS n, a.id FROM t a JOIN t b
    ON b.id = a.id + 1 AND b.ts BETWEEN a.ts AND a.ts + INTERVAL '5' SECOND;
)";

constexpr const char* kJoin = R"(
CREATE TABLE orders (id BIGINT, region TEXT, ts TIMESTAMPTZ(3),
    WATERMARK FOR ts AS ts - INTERVAL '1' SECOND) WITH (uri = 'nats:%1/ORDERS');
CREATE TABLE payments (id BIGINT, ts TIMESTAMPTZ(3),
    WATERMARK FOR ts AS ts - INTERVAL '1' SECOND) WITH (uri = 'nats:%1/PAYMENTS');
CREATE MATERIALIZED VIEW paid AS SELECT o.window_start, o.region, count(*) AS n
    FROM tumble(orders, ts, INTERVAL '10' SECOND) o
    JOIN tumble(payments, ts, INTERVAL '10' SECOND) p
    ON o.id = p.id AND o.window_start = p.window_start AND o.window_end = p.window_end
    GROUP BY o.window_start, o.window_end, o.region;
)";

constexpr const char* kStar = R"(
CREATE TABLE sales (id BIGINT, buyer TEXT, item BIGINT) WITH (uri = 'csv:sales.csv');
CREATE TABLE buyers (buyer TEXT, land TEXT) WITH (uri = 'csv:buyers.csv');
CREATE TABLE items (item BIGINT, kind TEXT) WITH (uri = 'csv:items.csv');
CREATE MATERIALIZED VIEW sold AS SELECT id, land, kind
    FROM sales JOIN buyers USING (buyer) JOIN items USING (item);
)";

constexpr const char* kShared = R"(
CREATE TABLE sales (id BIGINT, buyer TEXT) WITH (uri = 'csv:sales.csv');
CREATE TABLE buyers (buyer TEXT, land TEXT) WITH (uri = 'csv:buyers.csv');
CREATE MATERIALIZED VIEW early AS SELECT id, land FROM sales JOIN buyers USING (buyer) WHERE id < 5;
CREATE MATERIALIZED VIEW late AS SELECT id, land FROM sales JOIN buyers USING (buyer) WHERE id > 5;
)";

QString timeAt(int second)
{
    return QDateTime(QDate(2024, 5, 17), QTime(10, 0), Qt::UTC)
        .addSecs(second)
        .toString(Qt::ISODate);
}

std::string lineOf(int id, int second)
{
    return u"%1,%2,%1,%3\n"_s.arg(id)
        .arg(id % 2 == 0 ? u"a" : u"b")
        .arg(timeAt(second))
        .toStdString();
}

bool says(const QWidget& page, const QString& text)
{
    return comesTrue([&] { return showsText(page, text); });
}

bool draws(const QWidget& page, const QString& text)
{
    return comesTrue([&] { return cardTexts(page).contains(text); });
}

QString sourcesOf(const Findings& found)
{
    QStringList places;
    for (const TraceStep& step : found.steps)
        if (step.stage == 0) places << QString::fromStdString(step.place);
    for (const std::string& note : found.notes)
        places << QString::fromStdString(note);
    places.sort();
    return places.join(u", ");
}

class Topics {
public:
    Topics()
    {
        FS_CHECK(natsConnection_ConnectTo(&connection_, url().c_str()) == NATS_OK);
        for (const QString& name : {u"ORDERS"_s, u"PAYMENTS"_s})
            request(u"$JS.API.STREAM.CREATE."_s + name, u"{\"name\":\"%1\"}"_s.arg(name));
    }
    ~Topics() { natsConnection_Destroy(connection_); }

    std::string url() const { return "127.0.0.1:" + std::to_string(server_.port); }
    // Order n is message n of its stream, and so is its payment.
    void publish(int id)
    {
        const QString row =
            u"{\"id\":%1,\"region\":\"r%2\",\"ts\":\"%3\"}"_s.arg(id).arg(id % 2).arg(timeAt(id));
        request(u"ORDERS"_s, row);
        request(u"PAYMENTS"_s, row);
    }

private:
    void request(const QString& subject, const QString& body)
    {
        natsMsg* reply = nullptr;
        FS_CHECK(natsConnection_RequestString(&reply, connection_, qPrintable(subject),
                                              qPrintable(body), kRowsPatienceMs)
                 == NATS_OK);
        natsMsg_Destroy(reply);
    }

    test::NatsServer server_{"max_payload: 1048576\n"};
    natsConnection* connection_ = nullptr;
};

// Afterwards no retained checkpoint needs the earlier frames, so a new owner does not restore them.
bool outdatesFrames(RowsRig& rig, Topics& topics)
{
    for (int id = 100; id < 140; ++id) {
        topics.publish(id);
        if (!comesTrue([&] { return std::cmp_equal(rig.now().source.tables.at(1).accepted, id); }))
            return false;
    }
    return comesTrue([&] {
        return std::ranges::all_of(
            rig.now().shards, [](const ShardSnapshot& shard) { return shard.bufferedBytes == 0; });
    });
}

bool movesAllPartitions(RowsRig& rig)
{
    const std::vector<PartitionSnapshot> before = rig.now().partitions;
    return std::ranges::all_of(before, [&rig](const PartitionSnapshot& old) {
        // An earlier owner may still have the frames.
        const std::string id = std::to_string(old.id);
        std::string target;
        for (const char* machine : {"m0", "m1", "m2"})
            if (!std::filesystem::exists(std::filesystem::path(rig.at("d")) / machine / "partitions"
                                         / id))
                target = machine;
        return rig.run("ctl --connect ipc://d/m0/ctl.sock move-partition " + id + ' ' + target)
               && comesTrue([&] {
                      const PartitionSnapshot& moved = rig.now().partitions.at(old.id);
                      return moved.epoch != old.epoch && moved.state == PartitionState::kRunning;
                  });
    });
}

}  // namespace

class RowPagesTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    // One row a second, then a late and an invalid one. The watermark stops at second 98.
    void initTestCase()
    {
        rig_.append("job.sql", kViews);
        rig_.append("t.csv", "id,k,v,ts\n");
        for (int id = 0; id < 100; ++id)
            rig_.append("t.csv", lineOf(id, id));
        rig_.append("t.csv", lineOf(200, 15) + "201,a,many," + timeAt(99).toStdString() + '\n');
        QVERIFY(rig_.startEngine());
        QTRY_COMPARE_WITH_TIMEOUT(rig_.account("tens").front(), 80U, kRowsPatienceMs);
    }

    void stage_accountsForEachRow_andListsThem_data()
    {
        QTest::addColumn<Counts>("expected");
        QTest::newRow("tens") << Counts{80, 10, 1, 0, 10, 0};
        QTest::newRow("hops") << Counts{80, 0, 1, 0, 20, 0};
        QTest::newRow("visits") << Counts{0, 0, 1, 0, 100, 0};
        QTest::newRow("sums") << Counts{98, 0, 1, 0, 2, 0};
        QTest::newRow("best") << Counts{9, 90, 1, 0, 1, 0};
        QTest::newRow("pairs") << Counts{191, 0, 2, 0, 9, 0};
    }
    void stage_accountsForEachRow_andListsThem()
    {
        QFETCH(const Counts, expected);
        const std::string view = QTest::currentDataTag();
        QTRY_COMPARE_WITH_TIMEOUT(rig_.account(view), expected, kRowsPatienceMs);
        const std::uint32_t stage = rig_.stageOf(view).number;
        QCOMPARE(rig_.inquire({InquiryKind::kLate, {}, stage}).rows.size(), expected[2]);
        // Only the state knows the extent of a session, and which rows a ranking has kept.
        if (view == "visits" || view == "best") return;
        QCOMPARE(rig_.inquire({InquiryKind::kWaiting, {}, stage}).rows.size(), expected[4]);
    }

    void rowsTab_listsRejectedAndLateRows_andOffersTheRemedy()
    {
        QAction edit(rig_.window.get());
        edit.setObjectName(u"jobEdit"_s);
        edit.setCheckable(true);
        auto& page = rig_.show<RowsView>("rows");
        const auto& rows = *namedChild<QTableView>(page, "Rows of the chosen number")->model();
        page.choose(u"t"_s);
        QVERIFY(comesTrue([&] { return rows.index(0, 0).data() == u"line 103"_s; }));
        QVERIFY(rows.index(0, 1).data().toString().contains(u"'many' is not a valid BIGINT"));
        page.choose(u"tens: window"_s, AccountPart::kLate);
        QVERIFY(says(page, u"WATERMARK FOR ts AS ts - INTERVAL '85' SECOND"_s));
        QVERIFY(rows.index(0, 2).data().toString().contains(u"v=200"));
        for (QPushButton* button : page.findChildren<QPushButton*>())
            if (button->isVisible() && button->text().startsWith(u"Edit")) button->click();
        QVERIFY(edit.isChecked());
    }

    void results_areChartedFilteredExportedAndTraced()
    {
        auto& page = rig_.show<ResultsView>("results");
        QVERIFY(says(page, u"16 of 16 rows"_s) && showsText(page, u"Over event time"_s));
        page.findChild<QCheckBox*>()->click();
        QVERIFY(says(page, u"18 of 18 rows"_s));
        page.exportAll(rig_.folder.filePath(u"all.csv"_s));
        QVERIFY(says(page, u"all.csv (rows: 18)"_s));
        page.findChild<QCheckBox*>()->click();
        namedChild<QLineEdit>(page, "Condition")->setText(u"n < 75"_s);
        page.search({});
        QVERIFY(says(page, u"Matching rows: 1,"_s));
        namedChild<QPushButton>(page, "Trace row")->click();
        // The late row has the same key and window, but is not part of the sum.
        QVERIFY(draws(*rig_.window, u"t: t.csv line 20\n18,a,18,"_s));
        QVERIFY(cardTexts(*rig_.window).contains(u"one of 5 retained rows"));
        namedChild<QLineEdit>(page, "Condition")->clear();
        page.search({});
    }

    void results_underAPastMoment_sayThatTheyAreNewer()
    {
        auto& page = rig_.show<ResultsView>("results");
        QVERIFY(!showsText(page, u"newer than the displayed moment"_s));
        const WallMillis then = rig_.bridge->newest()->wallMs;
        QVERIFY(comesTrue([&] { return rig_.bridge->newest()->wallMs > then; }));

        rig_.bridge->rewind(then);
        Q_EMIT rig_.bridge->clusterReplaced();  // as by a deployment while the page was hidden
        rig_.bridge->rewind(then);

        QVERIFY(says(page, u"newer than the displayed moment"_s) && says(page, u"16 of 16 rows"_s));
        rig_.bridge->setPaused(false);
    }

    void resultRow_leadsToItsRecords()
    {
        const auto sources = [this](const char* view, std::vector<std::string> values) {
            return sourcesOf(rig_.inquire({InquiryKind::kResult, view, 0, 0, std::move(values)}));
        };
        QCOMPARE(sources("pairs", {"15", "7"}), u"t.csv line 10, t.csv line 9"_s);
        QCOMPARE(sources("best", {"19"}), u"t.csv line 21"_s);
        QCOMPARE(sources("sums", {"4", "6"}), u"t.csv line 6"_s);
        QCOMPARE(sources("sums", {"400", "6"}), QString());
    }

    void correlation_takesKeysAndOffsets_andLeavesNoOldError()
    {
        auto& page = rig_.show<CorrelationView>("correlation");
        QVERIFY(page.findChild<QComboBox*>()->isEnabled());
        page.searchOffset(9999);
        QVERIFY(says(page, u"was not found"_s));
        page.searchOffset(101);
        QVERIFY(draws(page, u"Dropped: the row arrived after"_s));
        page.searchOffset(96);
        QVERIFY(draws(page, u"Waits until the watermark reaches 2024-05-17 10:01:40"_s));
        QVERIFY(draws(page, u"At this stage it is 2024-05-17 10:01:"_s));
        page.searchKey("42");
        QVERIFY(draws(page, u"t.csv line 44"_s) && cardTexts(page).contains(u"View pairs\nn="));
        QVERIFY(!showsText(*rig_.window, u"was not found"_s));
        QVERIFY(!rig_.window->messages().text().contains(u"ffset"));
    }

    void quietInput_withOpenWindows_isReported()
    {
        QVERIFY(says(rig_.show<OverviewView>("overview"), u"100 rows wait in open windows"_s));
        QVERIFY(says(rig_.show<ResultsView>("results"), u"Add idle = '5s'"_s));
        QCOMPARE(std::ranges::count(healthOf(rig_.now()), u"waiting"_s, &HealthPart::id), 1);
        ClusterSnapshot cured = rig_.now();
        cured.source.tables.front().idleMs = 5000;
        QVERIFY(!stalledRowsOf(cured));
    }

    void accounts_surviveASplitAndACrash_andResultsFollowNewRows()
    {
        const ClusterSnapshot before = rig_.now();
        for (const ShardSnapshot& shard : before.shards)
            if (shard.stage == rig_.stageOf("tens").number)
                QVERIFY(rig_.run("ctl --connect ipc://ctl.sock split "
                                 + std::to_string(shard.id.value)));
        QVERIFY(comesTrue([&] { return rig_.stageOf("tens").shards == 4; }));
        rig_.kill();
        QVERIFY(rig_.startEngine());
        const auto& page = rig_.show<ResultsView>("results");
        QVERIFY(says(page, u"16 of 16 rows"_s));
        rig_.append("t.csv", lineOf(300, 300));
        QVERIFY(says(page, u"18 of 18 rows"_s));
        QTRY_COMPARE_WITH_TIMEOUT(rig_.account("tens"), (Counts{90, 10, 1, 0, 1, 0}),
                                  kRowsPatienceMs);
        QTRY_COMPARE_WITH_TIMEOUT(rig_.account("visits"), (Counts{100, 0, 1, 0, 1, 0}),
                                  kRowsPatienceMs);
        rig_.engine.terminate();
        QVERIFY(rig_.engine.waitForFinished(kRowsPatienceMs));
        const auto stored = ArchiveLink::open(rig_.at("d")).value();
        QVERIFY(comesTrue([&] { return stored->latest() != nullptr; }));
        QVERIFY(stalledRowsOf(*stored->latest()).has_value());
        QVERIFY(accountOf(stored->latest()->source.tables.at(0)) == (RowAccount{102, 0, 0, 1}));
        QVERIFY(accountOf(stored->latest()->stages.at(0).figures) == (RowAccount{90, 10, 1, 0, 1}));
    }

    void manyRows_areCountedThroughPreaggregation_andSortedByTheEngine()
    {
        RowsRig rig;
        const std::string views = kViews;
        rig.append("job.sql", views.substr(0, views.find("CREATE MATERIALIZED VIEW visits"))
                                  + "CREATE MATERIALIZED VIEW ids AS SELECT id FROM t");
        std::string lines = "id,k,v,ts\n";
        for (int id = 0; id < 25'000; ++id)
            lines += lineOf(id, id / 1000);
        rig.append("t.csv", lines);
        QVERIFY(rig.startEngine());
        QTRY_COMPARE_WITH_TIMEOUT(rig.account("tens"), (Counts{19'990, 10, 0, 0, 5000, 0}),
                                  kRowsPatienceMs);
        QTRY_COMPARE_WITH_TIMEOUT(rig.account("hops"), (Counts{10'000, 0, 0, 0, 15'000, 0}),
                                  kRowsPatienceMs);
        QCOMPARE(sourcesOf(rig.inquire({InquiryKind::kKey, "a"})), u"t.csv line 25000"_s);
        const ResultRows highest =
            rig.bridge->insight().results({.by = 0, .name = "ids"})({}).value();
        QVERIFY(highest.hasMore && highest.rows.at(0).at(0) == "24999");
    }

    void windowedJoin_onACluster_isCountedAndTraced_alsoAfterMoves()
    {
        Topics topics;
        for (int id = 1; id < 100; ++id)
            topics.publish(id);
        RowsRig rig;
        rig.append("job.sql",
                   QLatin1String(kJoin).arg(QString::fromStdString(topics.url())).toStdString());
        rig.append("job.toml",
                   "[run]\nsql = \"job.sql\"\npredictor = \"off\"\nshards = 1\nkeep-checkpoints = "
                   "1\npolicy = \"fixed:500\"\n");
        rig.hasCluster = true;
        QVERIFY(rig.run("start --config job.toml --data d --partitions 2") && rig.connect("d/m0"));
        QTRY_COMPARE_WITH_TIMEOUT(rig.account("paid"), (Counts{89, 0, 0, 0, 10, 0}),
                                  kRowsPatienceMs);
        const auto& overview = rig.show<OverviewView>("overview");
        QVERIFY(draws(overview, u"paid: shuffle orders"_s));
        QVERIFY(draws(overview,
                      QString::fromStdString("payments\nnats:" + topics.url() + "/PAYMENTS")));
        const auto& results = rig.show<ResultsView>("results");
        QVERIFY(says(results, u"18 of 18 rows"_s));
        const Inquiry byKey{InquiryKind::kKey, "42"};
        QCOMPARE(sourcesOf(rig.inquire(byKey)), u"ORDERS offset 42, PAYMENTS offset 42"_s);

        // The tail has only what the present owner has read, and a new cluster rebalances itself.
        QVERIFY(outdatesFrames(rig, topics));
        rig.show<OverviewView>("overview");
        QVERIFY(comesTrue(
            [&] { return namedChild<QTableView>(overview, "Recent input")->isVisible(); }));
        QVERIFY(movesAllPartitions(rig));

        QTRY_COMPARE_WITH_TIMEOUT(rig.account("paid"), (Counts{129, 0, 0, 0, 10, 0}),
                                  kRowsPatienceMs);
        const Findings found = rig.inquire(byKey);
        QCOMPARE(sourcesOf(found), u"ORDERS offset 42, PAYMENTS offset 42"_s);
        QVERIFY(std::ranges::any_of(found.steps, &TraceStep::isFromLog));
        QCOMPARE(std::ranges::count(found.steps, RowFate::kPassed, &TraceStep::fate),
                 std::ssize(rig.now().stages) + 2);
        const auto source = std::ranges::find(found.steps, 0U, &TraceStep::stage);
        QVERIFY(rig.run("ctl --connect ipc://d/m0/ctl.sock --partition "
                        + std::to_string(source->partition) + " locate --offset 0"));
        namedChild<QPushButton>(results, "Trace row")->click();
        QVERIFY(draws(*rig.window, u"payments: PAYMENTS offset "_s)
                && draws(*rig.window, u"View paid"_s));
    }

    void starJoin_isCountedAndTraced()
    {
        RowsRig rig;
        rig.append("job.sql", kStar);
        rig.append("buyers.csv", "buyer,land\nann,fr\nbob,de\n");
        rig.append("items.csv", "item,kind\n1,tea\n");
        rig.append("sales.csv", "id,buyer,item,note\n");
        const std::string note(10'000, 'x');
        for (int id = 0; id < 200; ++id)
            rig.append("sales.csv", std::to_string(id) + (id == 7 ? ",bob," : ",ann,")
                                        + (id == 9 ? "2," : "1,") + note + '\n');
        QVERIFY(rig.startEngine());
        // The facts, two buyers, and one item in each of 16 buckets.
        QTRY_COMPARE_WITH_TIMEOUT(rig.account("sold"), (Counts{218, 0, 0, 0, 0, 0}),
                                  kRowsPatienceMs);
        const QString sources = u"buyers.csv line 3, items.csv line 2, sales.csv line 9"_s;
        QCOMPARE(sourcesOf(rig.inquire(
                     {InquiryKind::kResult, "sold", 0, 0, {"7", R"("de")", R"("tea")"}})),
                 sources);
        QCOMPARE(sourcesOf(rig.inquire({InquiryKind::kKey, "bob"})), sources);
        const Findings unmatched = rig.inquire({InquiryKind::kKey, "9"});
        QCOMPARE(std::ranges::count(unmatched.steps, RowFate::kNoPartner, &TraceStep::fate), 1);
    }

    void sharedJoin_isTracedFromEachView()
    {
        RowsRig rig;
        rig.append("job.sql", kShared);
        rig.append("buyers.csv", "buyer,land\nann,fr\nbob,de\n");
        rig.append("sales.csv", "id,buyer\n1,ann\n8,bob\n");
        QVERIFY(rig.startEngine());
        QTRY_COMPARE_WITH_TIMEOUT(rig.account("late").front(), 1U, kRowsPatienceMs);
        QTRY_COMPARE_WITH_TIMEOUT(rig.account("early").front(), 1U, kRowsPatienceMs);
        QCOMPARE(rig.now().stages.size(), 3U);
        QCOMPARE(sourcesOf(rig.inquire({InquiryKind::kResult, "early", 0, 0, {"1", R"("fr")"}})),
                 u"buyers.csv line 2, sales.csv line 2"_s);
        QCOMPARE(sourcesOf(rig.inquire({InquiryKind::kResult, "late", 0, 0, {"8", R"("de")"}})),
                 u"buyers.csv line 3, sales.csv line 3"_s);
    }

    void viewWithoutTimes_isChartedByItsLabels()
    {
        ResultRows rows;
        rows.headers = {"shop_id", "region", "max_price"};
        rows.kinds = {ColumnKind::kNumber, ColumnKind::kText, ColumnKind::kNumber};
        rows.rows = {{"1", "east", "4"}, {"2", "west", "5"}, {"3", "east", "3"}};
        ResultChartPanel panel(rig_.theme, nullptr);
        QVERIFY(panel.showRows(rows) && !panel.grab().isNull());
        QCOMPARE(namedChild<QWidget>(panel, "Highest values")->accessibleDescription(),
                 u"west: 5"_s);
    }

private:
    RowsRig rig_;
};

QTEST_MAIN(RowPagesTest)
#include "tst_row_pages.moc"
