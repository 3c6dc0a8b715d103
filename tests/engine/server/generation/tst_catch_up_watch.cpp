// When a reprocessing job may replace the running one.
#include "engine/server/generation/catch_up_watch.h"

#include <QTest>

using namespace foreshard;

namespace {

ClusterSnapshot fileAt(std::uint64_t position, const std::string& state, std::uint64_t end = 1'000)
{
    ClusterSnapshot status;
    status.partitions.emplace_back();
    status.source.bytesIn = position;
    status.source.sight.unit = "bytes";
    status.source.sight.partCount = 1;
    status.source.sight.parts.push_back({"in.csv", position, end, state});
    return status;
}

// 0: the job never catches up.
int looksUntilCaughtUp(const ClusterSnapshot& status)
{
    CatchUpWatch watch;
    for (int looks = 1; looks <= 2 * CatchUpWatch::kHeldBackLooks; ++looks)
        if (watch.hasCaughtUp(status)) return looks;
    return 0;
}

}  // namespace

class CatchUpWatchTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void repeatedStatus_isNotTheEndOfAFile()
    {
        CatchUpWatch watch;
        for (std::uint64_t position = 0; position < 1'000; position += 100)
            for (int repeat = 0; repeat < 5; ++repeat)
                QVERIFY(!watch.hasCaughtUp(fileAt(position, position == 0 ? "queued" : "reading")));
        QVERIFY(watch.hasCaughtUp(fileAt(1'000, "at its end")));
    }

    void growingFile_isReadUpToItsPreviousEnd()
    {
        CatchUpWatch watch;
        QVERIFY(!watch.hasCaughtUp(fileAt(500, "reading", 1'000)));
        QVERIFY(!watch.hasCaughtUp(fileAt(900, "reading", 1'100)));
        QVERIFY(watch.hasCaughtUp(fileAt(1'100, "reading", 1'200)));
    }

    void unfinishedLastLine_doesNotDelayTheSwitch()
    {
        QCOMPARE(looksUntilCaughtUp(fileAt(990, "its last row is incomplete")), 2);
    }

    void heldBackRows_delayTheSwitchForALimitedTime()
    {
        QCOMPARE(looksUntilCaughtUp(fileAt(500, "reading")), CatchUpWatch::kHeldBackLooks + 1);
    }

    void laggingOrWaitingJob_hasNotCaughtUp()
    {
        ClusterSnapshot lagging = fileAt(1'000, "at its end");
        lagging.partitions.front().lagMs = 3'000;
        QCOMPARE(looksUntilCaughtUp(lagging), 0);

        ClusterSnapshot waiting = fileAt(1'000, "at its end");
        waiting.source.sight.waitingFor = "in.csv was renamed, deleted or replaced";
        QCOMPARE(looksUntilCaughtUp(waiting), 0);
    }
};

QTEST_APPLESS_MAIN(CatchUpWatchTest)
#include "tst_catch_up_watch.moc"
