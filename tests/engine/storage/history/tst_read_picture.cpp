// The history of a data directory as plain values.
#include "engine/common/base/check.h"
#include "engine/storage/history/history_store.h"
#include "engine/storage/history/read_picture.h"
#include "engine/common/model/data_directory.h"

#include <QDir>
#include <QTemporaryDir>
#include <QtTest>

using namespace foreshard;

namespace {

MoveSnapshot move(std::uint64_t plan, MovePhase phase)
{
    MoveSnapshot out;
    out.plan = PlanId{plan};
    out.startedWallMs = 1'000;
    out.phase = phase;
    return out;
}

HistoryEvent askedBy(const std::string& actor)
{
    HistoryEvent out;
    out.wallMs = 5'000;
    out.kind = EventKind::kCommand;
    out.text = "move shard 3 to node 1";
    out.actor = actor;
    return out;
}

ClusterSnapshot sample(WallMillis wallMs)
{
    ClusterSnapshot out;
    out.wallMs = wallMs;
    out.shards.resize(2);
    out.nodes.resize(1);
    return out;
}

// What is read back of a history that holds this.
HistoryPicture readBack(const QTemporaryDir& folder, const std::vector<HistoryEntry>& entries,
                        const std::vector<ClusterSnapshot>& samples = {})
{
    const std::string path = DataDirectory(folder.path().toStdString()).history();
    {
        const auto store = HistoryStore::open(path, HistoryStore::kBytesMin);
        FS_CHECK(store.ok() && (*store)->write(entries, samples).ok());
    }
    return readHistoryPicture(path);
}

}  // namespace

class ReadPictureTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void withoutAHistory_isEmpty()
    {
        const QTemporaryDir folder;
        const HistoryPicture picture =
            readHistoryPicture(DataDirectory(folder.path().toStdString()).history());
        QVERIFY(picture.events.empty() && picture.checkpoints.empty());
        QCOMPARE(picture.samplesUntilMs, WallMillis{0});
        QVERIFY(QDir(folder.path()).isEmpty());
    }

    void entries_comeBackByKind_andMovesInTheirNewestPhase()
    {
        CheckpointInfo checkpoint;
        checkpoint.id = CheckpointId{9};
        RecoverySnapshot recovery;
        recovery.cause = RestoreCause::kNodeKilled;
        const QTemporaryDir folder;
        const HistoryPicture picture =
            readBack(folder, {move(1, MovePhase::kFollowing), move(2, MovePhase::kFollowing),
                              checkpoint, recovery, move(1, MovePhase::kDone)});
        QCOMPARE(picture.checkpoints.size(), std::size_t{1});
        QCOMPARE(picture.checkpoints[0].id, CheckpointId{9});
        QCOMPARE(picture.recoveries.size(), std::size_t{1});
        QCOMPARE(picture.moves.size(), std::size_t{2});
        QCOMPARE(picture.moves[0].phase, MovePhase::kDone);
        QCOMPARE(picture.moves[1].phase, MovePhase::kFollowing);
    }

    void events_nameWhoAsked_andLeaveCheckpointsOut()
    {
        CheckpointInfo checkpoint;
        checkpoint.id = CheckpointId{9};
        const QTemporaryDir folder;
        const HistoryPicture picture =
            readBack(folder, {checkpoint, askedBy("operator"), askedBy("")});
        QCOMPARE(picture.events.size(), std::size_t{2});
        QCOMPARE(picture.events[0].text,
                 std::string("move shard 3 to node 1, requested by operator"));
        QCOMPARE(picture.events[1].text, std::string("move shard 3 to node 1"));
        QVERIFY(picture.events[0].seq < picture.events[1].seq);
    }

    void newestSample_datesThePicture()
    {
        const QTemporaryDir folder;
        const std::vector<ClusterSnapshot> all = {sample(1'000), sample(2'000), sample(3'000)};
        QCOMPARE(readBack(folder, {}, all).samplesUntilMs, WallMillis{3'000});
    }
};

QTEST_GUILESS_MAIN(ReadPictureTest)
#include "tst_read_picture.moc"
