#include "engine/server/report/machine_report.h"
#include "engine/server/report/report_json.h"
#include "tests/support/machines.h"

#include <QJsonDocument>
#include <QtTest>

using namespace foreshard;

class StatusJsonTest : public QObject {
    Q_OBJECT

    static bool caughtUp(const ClusterSnapshot& snapshot)
    {
        const auto json = QJsonDocument::fromJson(QByteArray::fromStdString(statusJson(snapshot)));
        return json[u"sink"][u"caught_up"].toBool();
    }

private Q_SLOTS:
    void sink_hasNotCaughtUp_beforeEveryOwnerHasSaidWhatItOwes()
    {
        ClusterSnapshot snapshot;
        ShardSnapshot& shard = snapshot.shards.emplace_back();
        shard.state = ShardState::kRestoring;
        QVERIFY(!caughtUp(snapshot));
        shard.state = ShardState::kLive;
        snapshot.recordsApplied = shard.lastCheckpoint.recordsApplied = 300;
        QVERIFY(!caughtUp(snapshot));
        shard.recordsApplied = 300;
        QVERIFY(caughtUp(snapshot));
        snapshot.sink.pendingBytes = 1;
        QVERIFY(!caughtUp(snapshot));
    }

    void machines_areListed_andWhatTheySayIsEscaped()
    {
        ClusterSnapshot snapshot;
        for (std::uint32_t i = 0; i < 2; ++i)
            snapshot.nodes.push_back({.id = NodeId{i}, .speed = kOneNode / 2});
        QVERIFY(machinesTable(snapshot).empty());
        spreadOverMachines(snapshot);
        snapshot.machines[0].version = "\x1b[2J";
        const QString text = QString::fromStdString(statusText(snapshot));
        for (const char* part :
             {"NO CONTACT for 12.4 s", "on shop-2 (rack-2), speed 0.50", "2.9.10"})
            QVERIFY2(text.contains(QLatin1String(part)), qPrintable(text));
        QVERIFY(!text.contains(u'\x1b'));
        const auto json = QJsonDocument::fromJson(QByteArray::fromStdString(statusJson(snapshot)));
        QVERIFY(json[u"machines"][0][u"leads"].toBool());
        QCOMPARE(json[u"machines"][1][u"last_heard_ms"].toInt(), 12'400);
        QCOMPARE(json[u"nodes"][1][u"zone"].toString(), QStringLiteral("rack-2"));
        QVERIFY(!json[u"source"][u"acknowledgement"].toString().isEmpty());
    }
};

QTEST_GUILESS_MAIN(StatusJsonTest)
#include "tst_status_json.moc"
