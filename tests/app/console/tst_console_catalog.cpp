// The console on a real cluster whose jobs psql has created.
#include "tests/app/console/console_rig.h"
#include "ui/board/all_jobs_view.h"
#include "ui/overview/stage_card.h"
#include "ui/workbench/sql_editor.h"

#include <QComboBox>
#include <QTabWidget>
#include <QTableView>

using namespace foreshard;
using test::ConsoleRig;
using test::eventually;

namespace {

// Uses the command that `start` has printed.
bool runInPsql(const QString& printed, const QString& statements)
{
    const QString command = printed.section(QStringLiteral("SQL:"), 1).section(u'\n', 0, 0);
    return QProcess::execute(
               QStringLiteral("sh"),
               {QStringLiteral("-c"), command + QStringLiteral(" -Xqc \"$0\""), statements})
           == 0;
}

void runInWorkbench(ConsoleRig& rig, const char* statements)
{
    auto& editor = rig.control<ui::SqlEditor>("Ad hoc query");
    editor.replaceText(QLatin1String(statements));
    editor.selectAll();
    QVERIFY(rig.press("Run query"));
}

// To the first machine that does not own the partition.
void dragPartition(ui::ShardBoard& board, std::uint32_t partition)
{
    for (const auto& [frame, place] : std::map(board.places().frames)) {
        if (frame.partition != partition) continue;
        const NodeId other = board.shownNodes().at(board.shownNodes()[0] == frame.node ? 1 : 0);
        const QPoint to = board.columnRect(other).center();
        QTest::mousePress(board.viewport(), Qt::LeftButton, {}, board.headerRect(frame).center());
        QTest::mouseMove(board.viewport(), to);
        QTest::mouseRelease(board.viewport(), Qt::LeftButton, {}, to);
    }
}

}  // namespace

class ConsoleCatalogTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void jobsTab_listsTheCatalog_andOpensAJob()
    {
        ConsoleRig rig;
        const ui::SavedCluster cluster = rig.localCluster();
        const QString printed =
            rig.run(QStringLiteral("start --machines 2 --data ") + cluster.where);
        QVERIFY(runInPsql(
            printed,
            QStringLiteral("CREATE TABLE orders (total int); INSERT INTO orders VALUES (1), (2);"
                           "CREATE MATERIALIZED VIEW large AS SELECT * FROM orders WHERE total > 1;"
                           "CREATE MATERIALIZED VIEW spent AS SELECT sum(total) FROM large")));
        rig.reopen(cluster);
        QVERIFY(rig.says("Jobs and objects"));
        const QAbstractItemModel& rows = *rig.control<QTableView>("Jobs and objects").model();
        QVERIFY(eventually([&] { return rows.index(2, 2).data() == QStringLiteral("Running"); }));
        QCOMPARE(rows.index(0, 1).data(), QStringLiteral("Table"));
        std::map<QString, int> lefts;
        for (const auto* card : rig.window().findChildren<ui::StageCard*>())
            if (card->isVisible()) lefts[card->stage().title] = card->x();
        QVERIFY(lefts.at(QStringLiteral("orders")) < lefts.at(QStringLiteral("large")));
        QVERIFY(lefts.at(QStringLiteral("large")) < lefts.at(QStringLiteral("spent")));

        const auto shows = [&](const char* job) {
            return eventually([&] {
                const ui::SnapshotPtr now = rig.bridge(cluster).newest();
                return now && now->jobName == job && (*job == '\0' || now->recordsApplied > 0);
            });
        };
        rig.control<QTableView>("Jobs and objects").selectRow(2);
        QVERIFY(rig.press("Open the job"));
        QVERIFY(shows("spent"));
        const std::string other =
            rig.bridge(cluster).newest()->partitions.at(0).owner == "m0" ? "m1" : "m0";
        rig.bridge(cluster).send(MovePartitionCommand{0, other}, {}, {.confirmed = true});
        QVERIFY(eventually([&] {
            return rig.bridge(cluster).newest()->catalog.at(2).machines == std::vector{other};
        }));

        auto& filter = rig.control<QComboBox>("Job filter");
        QCOMPARE(filter.currentText(), QStringLiteral("spent"));
        QTest::keyClick(&filter, Qt::Key_Up);
        QVERIFY(shows("large"));
        QVERIFY(runInPsql(printed, QStringLiteral("DROP MATERIALIZED VIEW large CASCADE")));
        QVERIFY(shows(""));
    }

    void workbench_createsJobs_whichTheBoardMoves()
    {
        ConsoleRig rig;
        const ui::SavedCluster cluster = rig.localCluster();
        rig.run(QStringLiteral("start --machines 2 --data ") + cluster.where);
        rig.reopen(cluster);
        QVERIFY(rig.press("Write a job"));
        QVERIFY(rig.says("Run on"));
        rig.control<QTabWidget>("Parts of the job").setCurrentIndex(2);
        rig.control<QComboBox>("Input of the query").setCurrentIndex(2);
        runInWorkbench(rig,
                       "CREATE TABLE t (n int); INSERT INTO t VALUES (20), (22);"
                       "CREATE MATERIALIZED VIEW kept AS TABLE t;"
                       "CREATE MATERIALIZED VIEW total AS SELECT sum(n) FROM t; TABLE total");
        QVERIFY(rig.says("Result rows: 1."));
        QCOMPARE(rig.control<QTableView>("Rows of the query").model()->index(0, 0).data(),
                 QStringLiteral("42"));
        runInWorkbench(rig, "BEGIN; INSERT INTO t VALUES (1)");
        QVERIFY(rig.says("the transaction is rolled back"));
        runInWorkbench(rig, "SELECT 1;\nSELECT missing FROM t");
        QVERIFY(rig.says("Statement 2 failed. Line 2:"));
        runInWorkbench(rig, "DROP TABLE t CASCADE");
        QVERIFY(rig.says("permanently delete"));
        QVERIFY(rig.press("Cancel"));
        runInWorkbench(rig, "TABLE t");
        QVERIFY(rig.says("Result rows: 2."));

        rig.click(cluster);
        // Without a deployed job, another tab must not hide the catalog's.
        const auto& window = rig.console->entries().find(cluster)->view;
        window->showView(QStringLiteral("versions"));
        QCOMPARE(window->currentView(), QStringLiteral("jobs"));
        window->showView(QStringLiteral("heatmap"));
        QCOMPARE(window->currentView(), QStringLiteral("all-jobs"));
        const auto machinesOf = [&](std::size_t object) {
            const CatalogEntry entry = rig.bridge(cluster).newest()->catalog.at(object);
            return entry.state == "running" ? entry.machines : std::vector<std::string>();
        };
        QVERIFY(eventually([&] { return !machinesOf(1).empty() && !machinesOf(2).empty(); }));
        const auto* view = rig.window().findChild<ui::AllJobsView*>();
        QVERIFY(eventually(
            [&] { return view->board() && view->board()->places().frames.size() == 2; }));
        const std::vector<std::string> kept = machinesOf(1);
        QVERIFY(machinesOf(2) != kept);
        dragPartition(*view->board(), 1);
        QVERIFY(rig.says("Move total to"));
        QVERIFY(rig.press("Move partition"));
        QVERIFY(eventually([&] { return machinesOf(2) == kept; }));
        QCOMPARE(machinesOf(1), kept);
    }
};

QTEST_MAIN(ConsoleCatalogTest)
#include "tst_console_catalog.moc"
