#include "engine/dataflow/edge/batch_pace.h"
#include "engine/dataflow/edge/stages/batch_gathering.h"

#include <QTest>

using namespace foreshard;

class BatchPaceTest : public QObject {
    Q_OBJECT

    static constexpr Instant kNow{1'000'000'000};

private Q_SLOTS:
    void period_growsWithTheStages_upToTheBudget()
    {
        QCOMPARE(BatchPace::periodOf(250ms, 2), Nanos{40ms});
        QCOMPARE(BatchPace::periodOf(250ms, 30), Nanos{250ms});
        QCOMPARE(BatchPace::periodOf(0ms, 30), Nanos{0});
        QCOMPARE(BatchPace::periodOf(250ms, 2, 3), Nanos{55ms});
        QCOMPARE(BatchPace::periodOf(250ms, 2, 300), Nanos{250ms});
    }

    void fewRows_delayTheNextRead_untilAMultipleOfThePeriod()
    {
        BatchPace pace(100ms, 1);
        pace.noteRead(kNow, 5030, {.hasRows = true});
        QCOMPARE(pace.timeToRead(kNow), Nanos{70ms});
        QCOMPARE(pace.meanWait(), Nanos{0});
        pace.noteRead(kNow + 70ms, 5100, {.hasRows = true});
        QCOMPARE(pace.meanWait(), Nanos{35ms});
    }

    void backlogAndSilence_delayNoRead()
    {
        BatchPace pace(100ms, 1);
        pace.noteRead(kNow, 5030, {.hasRows = true, .isFull = true});
        QCOMPARE(pace.timeToRead(kNow), Nanos{0});
        pace.noteRead(kNow, 5030, {});
        QCOMPARE(pace.timeToRead(kNow), Nanos{0});
    }

    void everySource_isReadBeforeTheWait()
    {
        for (const bool secondHasRows : {false, true}) {
            BatchPace pace(100ms, 2);
            pace.noteRead(kNow, 5000, {.hasRows = true});
            QCOMPARE(pace.timeToRead(kNow), Nanos{0});
            pace.noteRead(kNow, 5000, {.hasRows = secondHasRows});
            QCOMPARE(pace.timeToRead(kNow), Nanos{100ms});
        }
    }

    void lateRows_areAwaitedOnlyUntilTheFirstDeadline()
    {
        BatchGathering gathering(50ms);
        gathering.noteBatch(kNow);
        gathering.noteBatch(kNow + 40ms);
        QVERIFY(gathering.keepWaiting(kNow + 40ms, true));
        QVERIFY(!gathering.keepWaiting(kNow + 50ms, true));

        gathering.noteBatch(kNow + 60ms);
        QVERIFY(!gathering.keepWaiting(kNow + 61ms, false));
        QVERIFY(!gathering.keepWaiting(kNow + 62ms, true));
    }
};

QTEST_GUILESS_MAIN(BatchPaceTest)
#include "tst_batch_pace.moc"
