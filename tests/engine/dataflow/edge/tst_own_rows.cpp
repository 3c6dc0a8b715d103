#include "engine/common/wire/varint.h"
#include "engine/dataflow/edge/shuffle/own_rows.h"

#include <QTest>

using namespace foreshard;

class OwnRowsTest : public QObject {
    Q_OBJECT

    static constexpr std::uint32_t kSelf = 1;

    // With output `n` of shard 0, which has one row.
    static Bytes payloadOf(FrameNo n, std::uint64_t endedRound = 0)
    {
        Bytes payload;
        SenderMark{.round = {1, endedRound, endedRound, 0}}.write(payload);
        appendNumber(payload, std::uint32_t{0});
        appendNumber(payload, std::uint32_t{1});
        appendVarint(payload, n);
        appendVarint(payload, 0);
        return payload;
    }

private Q_SLOTS:
    void outputs_areStoredInOrder_onceTheirOwnRowsAreLogged()
    {
        OwnRows own(kSelf);
        own.add(payloadOf(1), true);
        own.noteSent({{ShardId{0}, 1, 1, {}}});
        own.noteSent({{ShardId{0}, 2, 1, {}}});  // all its rows went to other partitions
        ShuffleProgress progress{std::vector<SenderProgress>(2), {.next = 7}};
        std::vector<StageOutput> received;
        QVERIFY(own.receive(0, progress, received).ok());
        QCOMPARE(received.size(), 1U);
        QCOMPARE(progress.inbox.next, 7U);
        QVERIFY(own.takeStored().empty());
        QVERIFY(!own.isDrained());

        own.noteLogged(own.received());
        QCOMPARE(own.takeStored().size(), 2U);
        QVERIFY(own.isDrained());
    }

    void aSlowReceiver_leavesNoRoom_alsoWithFewBytes()
    {
        OwnRows own(kSelf);
        own.add(payloadOf(1), true);
        QVERIFY(own.hasRoom(1 << 20) && !own.hasRoom(own.bytes()));
        for (FrameNo n = 2; n <= 4; ++n)
            own.add(payloadOf(n), true);
        QVERIFY(!own.hasRoom(1 << 20));
    }

    void rowsOfALaterRound_waitUntilTheReadersHaveClosedThisOne()
    {
        OwnRows own(kSelf);
        own.add(payloadOf(1, 1), true);
        own.add(payloadOf(2, 1), true);
        ShuffleProgress progress{std::vector<SenderProgress>(2)};
        std::vector<StageOutput> received;
        QVERIFY(own.receive(0, progress, received).ok());
        QCOMPARE(received.size(), 1U);
        QVERIFY(!own.canReceive(0, progress));
        QVERIFY(own.receive(1, progress, received).ok());
        QCOMPARE(received.size(), 2U);
        QCOMPARE(own.bytes(), 0U);
    }
};

QTEST_GUILESS_MAIN(OwnRowsTest)
#include "tst_own_rows.moc"
