#include "app/report_json.h"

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
};

QTEST_GUILESS_MAIN(StatusJsonTest)
#include "tst_status_json.moc"
