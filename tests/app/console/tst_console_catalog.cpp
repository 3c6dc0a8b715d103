// The console on a real cluster whose jobs psql has created.
#include "tests/app/console/console_rig.h"
#include "ui/overview/stage_card.h"

#include <QComboBox>
#include <QTableView>

using namespace foreshard;
using test::ConsoleRig;
using test::eventually;

namespace {

// Uses the command that `cluster up` has printed.
bool runInPsql(const QString& printed, const QString& statements)
{
    const QString command = printed.section(QStringLiteral("SQL:"), 1).section(u'\n', 0, 0);
    return QProcess::execute(
               QStringLiteral("sh"),
               {QStringLiteral("-c"), command + QStringLiteral(" -Xqc \"$0\""), statements})
           == 0;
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
            rig.run(QStringLiteral("cluster up --machines 2 --data ") + cluster.where);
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
};

QTEST_MAIN(ConsoleCatalogTest)
#include "tst_console_catalog.moc"
