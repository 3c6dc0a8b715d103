// The versions of a cluster's job in its control log.
#include "engine/cluster/partition/savepoint/generation_coordinator.h"
#include "engine/server/config/stored_settings.h"
#include "engine/server/deploy/version_log.h"

#include <QTest>

using namespace foreshard;

namespace {

// Each change is seen by a new leader.
struct VersionedCluster {
    ControlState state;
    Roster roster;

    void switchTo(const std::string& query)
    {
        ++roster.generation;
        roster.partitions = 1;
        RunWords words;
        words.sql = query;
        roster.settings = encodeSettings(words);
        state.blobs[kStoppedJobKey] =
            encodeSavepointCut({roster.generation}) + switchSavepoint(roster.generation);
        for (const BlobWritten& blob : VersionLog(state).follow(roster, state, {}, 1))
            state.blobs[blob.key] = blob.value;
    }
};

}  // namespace

class VersionLogTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void storedList_ofFormatOne_isRead()
    {
        ControlState state;
        state.blobs["job/versions"] = "1 1 22 1000 3 ann7 restart2 0 5 7 9 2 11 12 0 ";
        state.blobs["job/settings/1"] = "query = \"SELECT 1\"\n";
        state.blobs["job/sql/1"] = "SELECT 1 -- one";

        const VersionLog log(state);

        QCOMPARE(log.current().shown.actor, "ann");
        QCOMPARE(log.current().generation, 7U);
        QCOMPARE(log.current().cut, (SavepointCut{11, 12}));
        QCOMPARE(decodeSettings(log.current().settings)->sql, "SELECT 1");
        QCOMPARE(log.list(false).at(0).sql, "SELECT 1 -- one");
        QCOMPARE(log.list(true).at(0).sql, "SELECT 1");
    }

    void sameSettings_inAnotherForm_areNoNewVersion()
    {
        VersionedCluster cluster;
        cluster.switchTo("SELECT 1");
        cluster.roster.settings = "[run]\nquery = 'SELECT 1'\nrate = \"max\"\n#rules=2";

        QVERIFY(VersionLog(cluster.state).follow(cluster.roster, cluster.state, {}, 2).empty());
    }

    void manyChanges_keepTheNewestVersionsAndGenerations()
    {
        VersionedCluster cluster;
        for (int i = 1; i <= 50; ++i)
            cluster.switchTo("SELECT " + std::to_string(i));

        VersionLog log(cluster.state);

        QCOMPARE(log.list(false).size(), VersionLog::kVersionsMax);
        QCOMPARE(log.list(false).front().sql, "SELECT 31");
        QCOMPARE(log.rollbackTarget(30).error().code, Errc::kNotFound);
        QCOMPARE(log.oldestExpired(0)->shown.number, 31U);
        QCOMPARE(log.oldestExpired(45)->shown.number, 46U);
        QVERIFY(log.oldestExpired(46) == nullptr);
        QVERIFY(log.follow(cluster.roster, cluster.state, {}, 2).empty());
    }

    void rollback_usesTheNewestSavepointOfTheSameRun()
    {
        VersionedCluster cluster;
        for (const char* query : {"SELECT 1", "SELECT 1", "SELECT 2", "SELECT 1", "SELECT 3"})
            cluster.switchTo(query);

        const StoredVersion target = VersionLog(cluster.state).rollbackTarget(1).value();

        QCOMPARE(target.generation, 2U);
        QCOMPARE(target.cut, SavepointCut{3});
    }
};

QTEST_GUILESS_MAIN(VersionLogTest)
#include "tst_version_log.moc"
