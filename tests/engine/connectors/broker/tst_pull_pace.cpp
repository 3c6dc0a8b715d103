#include "engine/connectors/broker/pull_pace.h"

#include <QTest>

using namespace foreshard;

class PullPaceTest : public QObject {
    Q_OBJECT

    static constexpr Nanos kRead = 50s;  // a multiple of the period

    // Has just fetched many messages for the read at kRead.
    static PullPace flowing()
    {
        PullPace pace(100ms);
        pace.noteDeliveries(kRead - 50ms, 100, 0);
        pace.beginRequest(kRead - 4ms);
        pace.noteDeliveries(kRead - 4ms, 100, 0);
        return pace;
    }

private Q_SLOTS:
    void fewMessagesOrNoPeriod_keepARequestOpen()
    {
        for (const auto& [period, messages] : {std::pair(100ms, 7U), std::pair(0ms, 1000U)}) {
            PullPace pace(period);
            pace.noteDeliveries(kRead, messages, 0);
            QCOMPARE(pace.timeToRequest(kRead + 1ms), Nanos{0});
            QVERIFY(!pace.beginRequest(kRead + 1ms));
        }
    }

    void flowingMessages_areFetchedJustBeforeEachRead()
    {
        PullPace pace = flowing();
        QCOMPARE(pace.timeToRequest(kRead - 1ms), Nanos{97ms});
        QCOMPARE(pace.timeToRequest(kRead + 90ms), Nanos{6ms});
        QCOMPARE(pace.timeToRequest(kRead + 96ms), Nanos{0});
        QCOMPARE(pace.beginRequest(kRead + 96ms).value(), Nanos{2ms});
    }

    void aSlowServer_isAskedEarlier()
    {
        PullPace pace = flowing();
        pace.beginRequest(kRead + 96ms);
        pace.noteDeliveries(kRead + 116ms, 100, 0);
        QCOMPARE(pace.timeToRequest(kRead + 120ms), Nanos{66ms});
    }

    void aMissedRead_isServedAtOnce()
    {
        PullPace pace = flowing();
        pace.noteDeliveries(kRead + 1ms, 100, 0);
        QCOMPARE(pace.timeToRequest(kRead + 101ms), Nanos{0});
        QVERIFY(pace.beginRequest(kRead + 101ms));
        QCOMPARE(pace.timeToRequest(kRead + 106ms), Nanos{90ms});
    }

    void remainingMessages_doNotWait()
    {
        for (const std::uint64_t pending : {1U, 100'000U}) {
            PullPace pace = flowing();
            pace.noteDeliveries(kRead, 100, pending);
            QCOMPARE(pace.timeToRequest(kRead), Nanos{0});
            QCOMPARE(pace.beginRequest(kRead).has_value(), pending == 1);
        }
    }

    void silenceOrAClockThatJumps_endsThePace()
    {
        for (const Nanos later : {Nanos{110ms}, Nanos{1h}, Nanos{-10s}}) {
            PullPace pace = flowing();
            QCOMPARE(pace.timeToRequest(kRead + later), Nanos{0});
            QVERIFY(!pace.beginRequest(kRead + later));
        }
    }
};

QTEST_GUILESS_MAIN(PullPaceTest)
#include "tst_pull_pace.moc"
